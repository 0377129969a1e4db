package io.raftlessons.runtime;

import io.raftlessons.runtime.PeerService.PeerProcess;
import io.raftlessons.runtime.StreamHeader.Lane;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the address at which a {@link NetworkTransport} reaches each peer, and keeps the
 * connections to that address. An added address comes first, then the address that the peer has
 * advertised, then the address in the configuration. When a peer gets another address, this class
 * ends the connections to and from the old one.
 *
 * <p>Thread-safe. A thread that needs both locks takes {@link #lifecycle} before {@link #learned}.
 */
final class PeerAddresses {
  /** The operations that this class needs from its transport. No operation blocks. */
  interface Network {
    /** Creates a link that is not connected yet. {@link PeerLink} describes the parameters. */
    PeerLink newLink(
        String id, Lane lane, Address at, Supplier<Address> otherAddress, boolean eager);

    /** Closes the streams that a peer has opened from a replaced address. */
    void closeIncoming(String id, Predicate<Address> isReplaced);

    /** Runs a task on the network thread after a delay. */
    void schedule(long delayNanos, Runnable task);

    boolean isStarted();

    boolean isClosed();
  }

  private final TcpOptions options;

  /** The transport's lock, which orders its start, its close and changes of the peers. */
  private final Object lifecycle;

  private final Network network;

  /** Connections to the peers that were added with {@link #add}. */
  private final Map<String, PeerLanes> peers = new ConcurrentHashMap<>();

  /**
   * Connections to peers that were not added: they advertised their address, or it is in the
   * configuration.
   */
  private final LinkedHashMap<String, PeerLanes> learned = new LinkedHashMap<>();

  /** The addresses in the newest configuration, by server. */
  private volatile Map<String, Address> members = Map.of();

  private final AddressHistory history = new AddressHistory();

  /** Tells whether this server is the leader; null if no server has set such a function. */
  private volatile @Nullable BooleanSupplier isLeader;

  /** Whether this server was the leader when it last sent a message. */
  private volatile boolean wasLeader;

  PeerAddresses(TcpOptions options, Object lifecycle, Network network) {
    this.options = options;
    this.lifecycle = lifecycle;
    this.network = network;
  }

  /** Sets the address of a peer, which takes precedence over its other addresses. */
  void add(String id, Address at) {
    synchronized (lifecycle) {
      PeerLanes old = peers.get(id);
      if (network.isClosed() || id.equals(options.localId()) || (old != null && old.isAt(at))) {
        return;
      }
      PeerLanes peer = newPeer(id, at, true);
      peers.put(id, peer);
      // In the other order, a message sent in between would open a second connection.
      disconnectLearned(id);
      if (old != null) {
        old.close();
      }
      followAddress(id);
      if (network.isStarted()) {
        peer.messages().start();
      }
    }
  }

  /** Removes the added address of a peer, and closes the connections to that address. */
  void remove(String id) {
    synchronized (lifecycle) {
      PeerLanes peer = peers.remove(id);
      if (peer != null) {
        peer.close();
        followAddress(id);
      }
    }
  }

  /** Adopts the well-formed addresses in the newest configuration. */
  void setMembers(Configuration latest) {
    Map<String, Address> addresses = new TreeMap<>();
    for (Server server : latest.getServersList()) {
      Address.of(server.getAddress()).ifPresent(at -> addresses.put(server.getId(), at));
    }
    synchronized (lifecycle) {
      Set<String> ids = new TreeSet<>(members.keySet());
      ids.addAll(addresses.keySet());
      members = addresses;
      ids.forEach(this::followAddress);
    }
  }

  /** Connects to the peers that were added before the start. Needs {@link #lifecycle}. */
  void connectAdded() {
    peers.values().forEach(peer -> peer.messages().start());
  }

  /** Sets the function that tells whether this server is the leader. */
  void setLeadership(BooleanSupplier isLeader) {
    this.isLeader = isLeader;
  }

  private boolean leads() {
    BooleanSupplier known = isLeader;
    return known != null && known.getAsBoolean();
  }

  /** Returns whether the configured addresses are the newest ones. A follower cannot know that. */
  private boolean addressesAreNewest() {
    return isLeader == null || leads();
  }

  /** Returns whether this server must not use an address for a peer. */
  private boolean isBarred(String id, Address address) {
    return addressesAreNewest() && history.isReplaced(id, address);
  }

  /** Ends the connections that a peer's address no longer justifies. Needs {@link #lifecycle}. */
  private void followAddress(String id) {
    PeerLanes added = peers.get(id);
    Address now = added != null ? added.messages().address() : members.get(id);
    if (!history.set(id, now)) {
      return;
    }
    if (now == null) {
      // The leader still has to tell a removed server of its removal, so the connection ends later.
      network.schedule(options.aliveTimeout().toNanos(), () -> disconnectIfRemoved(id));
      return;
    }
    if (leads()) {
      history.addFormer(id, advertised(id, now));
    }
    // An added peer cannot connect again from another address. A follower with an outdated
    // configuration would therefore lose its leader.
    if (added == null || addressesAreNewest()) {
      leaveReplacedAddresses(id);
    }
  }

  /** Closes the connection to a removed peer. A later message, such as a reply, opens a new one. */
  private void disconnectIfRemoved(String id) {
    if (!peers.containsKey(id) && !members.containsKey(id)) {
      disconnectLearned(id);
    }
  }

  /** Closes the connections to and from the addresses that a peer had before its present one. */
  private void leaveReplacedAddresses(String id) {
    Predicate<Address> isReplaced = address -> history.isReplaced(id, address);
    synchronized (lifecycle) {
      if (network.isClosed()) {
        return;
      }
      synchronized (learned) {
        PeerLanes known = learned.get(id);
        if (known != null && known.uses(isReplaced)) {
          learned.remove(id);
          known.close();
        }
      }
      PeerLanes added = peers.get(id);
      if (added != null && added.uses(isReplaced)) {
        PeerLanes fresh = newPeer(id, added.messages().address(), true);
        peers.put(id, fresh);
        added.close();
        fresh.messages().start();
      }
    }
    network.closeIncoming(id, isReplaced);
  }

  /** Leaves the replaced addresses that this server has used as a follower, once it leads. */
  void noticeLeadership() {
    boolean leads = leads();
    if (leads != wasLeader) {
      wasLeader = leads;
      if (leads) {
        allPeers().forEach(peer -> leaveReplacedAddresses(peer.messages().id()));
      }
    }
  }

  /**
   * @param added whether the address was set with {@link #add}. If so, messages do not have to wait
   *     for a connection
   */
  private PeerLanes newPeer(String id, Address at, boolean added) {
    Supplier<Address> other = () -> otherAddress(id, at, added);
    return new PeerLanes(
        options.localId(),
        lane -> network.newLink(id, lane, at, other, added && lane == Lane.MESSAGES));
  }

  /** Returns where a peer may be if it does not answer at an address. */
  private Address otherAddress(String id, Address at, boolean added) {
    Address other = added ? advertised(id, at) : members.getOrDefault(id, at);
    return isBarred(id, other) ? at : other;
  }

  /** Returns the address that a peer has advertised, or the given one if it has not. */
  private Address advertised(String id, Address otherwise) {
    synchronized (learned) {
      PeerLanes known = learned.get(id);
      return known == null ? otherwise : known.messages().address();
    }
  }

  /**
   * Returns the process with which the sender of a new stream must be compared. Returns empty if
   * the peer is unknown, or if it was not added, does not answer and sends from a usable address.
   */
  Optional<PeerProcess> peerProcess(StreamHeader hello) {
    String id = hello.from();
    Address from = Address.parse(hello.address());
    PeerLanes before = peer(id);
    if (before != null
        && history.isCurrent(id, from)
        && before.uses(at -> history.isReplaced(id, at))) {
      leaveReplacedAddresses(id); // The machine at the old address must not keep the new one out.
    }
    PeerLanes peer = peer(id);
    if (peer == null) {
      return Optional.empty();
    }
    PeerLink link = peer.messages();
    long number = link.process();
    return peers.containsKey(id) || number != 0 || isBarred(id, from)
        ? Optional.of(new PeerProcess(link.address(), number, link.latestProcess(), link.heardAt()))
        : Optional.empty();
  }

  /** Returns the connections to a peer; null if no address of the peer is known. */
  @Nullable PeerLanes peer(String id) {
    PeerLanes known = peers.get(id);
    if (known != null) {
      return known;
    }
    synchronized (learned) {
      // Read again: if the peer has just been added, a second connection to it would be refused.
      PeerLanes added = peers.get(id);
      return added != null ? added : learned.computeIfAbsent(id, this::toMember);
    }
  }

  /** Creates the connections to a member whose address is only in the configuration. */
  private @Nullable PeerLanes toMember(String id) {
    Address at = members.get(id);
    return at == null ? null : newPeer(id, at, false);
  }

  /** Returns the connections to all peers. An added peer may also occur as a learned one. */
  List<PeerLanes> allPeers() {
    List<PeerLanes> all = new ArrayList<>();
    synchronized (learned) {
      all.addAll(learned.values());
    }
    all.addAll(peers.values());
    return all;
  }

  /**
   * Returns whether a server is reached without an address in the configuration: it was added, or
   * it has advertised an address and has no other one.
   */
  boolean needsNoAddress(String id) {
    synchronized (learned) {
      return peers.containsKey(id) || (learned.containsKey(id) && !members.containsKey(id));
    }
  }

  /** Returns whether the address of a peer was set with {@link #add}. */
  boolean isAdded(String id) {
    return peers.containsKey(id);
  }

  /** Returns the number of entries in {@link #learned}. */
  int learnedCount() {
    synchronized (learned) {
      return learned.size();
    }
  }

  /**
   * Closes the connection to a peer that was known by its advertised address only. Otherwise the
   * peer would refuse one of two connections. Its address is still known if the peer is removed.
   */
  private void disconnectLearned(String id) {
    synchronized (learned) {
      PeerLanes old = learned.get(id);
      if (old != null) {
        learned.put(id, newPeer(id, old.messages().address(), false));
        old.close();
      }
    }
  }

  /** Records the address that a peer has advertised. At the limit, evicts the oldest peer. */
  void learn(String id, String address) {
    Address at = Address.parse(address);
    if (isBarred(id, at)) {
      return;
    }
    List<PeerLanes> forgotten = new ArrayList<>();
    synchronized (learned) {
      PeerLanes old = learned.remove(id);
      if (old != null && !old.isAt(at)) {
        forgotten.add(old);
        old = null;
      }
      learned.put(id, old != null ? old : newPeer(id, at, false));
      var eldest = learned.entrySet().iterator();
      while (learned.size() > options.learnedPeers() + members.size()) {
        forgotten.add(eldest.next().getValue());
        eldest.remove();
      }
    }
    forgotten.forEach(PeerLanes::close);
  }
}
