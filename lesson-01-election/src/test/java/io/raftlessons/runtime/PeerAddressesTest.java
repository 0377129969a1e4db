package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.StreamHeader.Lane;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the choice of addresses with links that never connect. */
class PeerAddressesTest {
  private static final Address OLD = Address.parse("old.invalid:1");
  private static final Address NEW = Address.parse("new.invalid:1");
  private static final Address ADDED = Address.parse("added.invalid:1");

  private final TcpOptions options = TcpOptions.builder("a", 1).learnedPeers(2).build();
  private final FakeNetwork network = new FakeNetwork();
  private final PeerAddresses addresses = new PeerAddresses(options, new Object(), network);
  private boolean leads;

  @Test
  void addedAddressPrecedesTheAdvertisedOneWhichPrecedesTheConfiguredOne() {
    assertThat(addresses.peer("b")).isNull();
    configure(OLD);
    assertThat(addressOfB()).isEqualTo(OLD);
    addresses.learn("b", NEW.toString());
    assertThat(addressOfB()).isEqualTo(NEW);
    addresses.add("b", ADDED);
    assertThat(addressOfB()).isEqualTo(ADDED);
  }

  @Test
  void advertisedAddressIsUsedAgainWhenTheAddedOneIsRemoved() {
    addresses.learn("b", NEW.toString());
    addresses.add("b", ADDED);
    addresses.remove("b");
    assertThat(addressOfB()).isEqualTo(NEW);
  }

  @Test
  void addedPeerFallsBackToItsAdvertisedAddress() {
    addresses.learn("b", NEW.toString());
    addresses.add("b", ADDED);
    assertThat(network.fallbacks.get(ADDED).get()).isEqualTo(NEW);
  }

  @Test
  void leaderLeavesAReplacedAddressAndDoesNotLearnItAgain() {
    addresses.setLeadership(() -> true);
    configure(OLD);
    assertThat(addressOfB()).isEqualTo(OLD);
    configure(NEW);
    assertThat(network.closedIncoming).containsExactly(OLD);
    addresses.learn("b", OLD.toString());
    assertThat(addressOfB()).isEqualTo(NEW);
  }

  @Test
  void followerUsesAReplacedAddressUntilItLeads() {
    addresses.setLeadership(() -> leads);
    configure(OLD);
    configure(NEW);
    addresses.learn("b", OLD.toString());
    addresses.noticeLeadership();
    assertThat(addressOfB()).isEqualTo(OLD);
    leads = true;
    addresses.noticeLeadership();
    assertThat(addressOfB()).isEqualTo(NEW);
  }

  @Test
  void removedMemberKeepsItsConnectionsUntilTheTimerExpires() {
    configure(OLD);
    PeerLanes before = addresses.peer("b");
    addresses.setMembers(Configuration.getDefaultInstance());
    assertThat(addresses.peer("b")).isSameAs(before);
    network.timers.forEach(Runnable::run);
    assertThat(addresses.peer("b")).isNotSameAs(before);
    assertThat(addressOfB()).isEqualTo(OLD);
  }

  @Test
  void peerThatAdvertisedLeastRecentlyIsEvictedAtTheLimit() {
    Stream.of("b", "c", "b", "d").forEach(id -> addresses.learn(id, id + ".invalid:1"));
    assertThat(addresses.allPeers()).map(peer -> peer.messages().id()).containsExactly("b", "d");
  }

  private void configure(Address ofB) {
    Server.Builder b = Server.newBuilder().setId("b").setAddress(ofB.toString());
    addresses.setMembers(Configuration.newBuilder().addServers(b).build());
  }

  private Address addressOfB() {
    return addresses.peer("b").messages().address();
  }

  private final class FakeNetwork implements PeerAddresses.Network {
    /** The address that a link tries next, by the link's own address. */
    final Map<Address, Supplier<Address>> fallbacks = new HashMap<>();

    final List<Address> closedIncoming = new ArrayList<>();
    final List<Runnable> timers = new ArrayList<>();

    @Override
    public PeerLink newLink(
        String id, Lane lane, Address at, Supplier<Address> otherAddress, boolean eager) {
      fallbacks.put(at, otherAddress);
      return new PeerLink(options, new IdleLayer(), null, null, null, id, at, otherAddress, eager);
    }

    @Override
    public void closeIncoming(String id, Predicate<Address> isReplaced) {
      Stream.of(OLD, NEW, ADDED).filter(isReplaced).forEach(closedIncoming::add);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
      timers.add(task);
    }

    @Override
    public boolean isStarted() {
      return true;
    }

    @Override
    public boolean isClosed() {
      return false;
    }
  }

  /** A stream layer whose thread runs no task, so that its links never connect. */
  private static final class IdleLayer extends NetworkThread implements StreamLayer {
    IdleLayer() {
      super("idle", cause -> {});
    }

    @Override
    boolean post(Runnable task) {
      return false;
    }

    @Override
    EventLoop.Timer schedule(long delayNanos, Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    boolean isCurrent() {
      return false;
    }

    @Override
    void shutDown(long waitSeconds) {}

    @Override
    public NetworkThread thread() {
      return this;
    }

    @Override
    public String optionsName() {
      return "TcpOptions";
    }

    @Override
    public int listen(PeerService service) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Outgoing newStream() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void stopListening(long seconds) {}
  }
}
