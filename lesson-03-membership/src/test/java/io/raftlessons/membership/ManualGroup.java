package io.raftlessons.membership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.ManualHost;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A group of complete servers without threads. The test controls the time and runs the event loops
 * of all servers. A message arrives one millisecond after it was sent. Messages to and from servers
 * that are cut off or down are lost.
 */
final class ManualGroup {
  /** Returns each command as its result. */
  private static final class EchoMachine implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      throw new UnsupportedOperationException("lesson 3 has no snapshots");
    }

    @Override
    public void restore(InputStream snapshot) {
      throw new UnsupportedOperationException("lesson 3 has no snapshots");
    }
  }

  /** The stores of a server, which survive a crash. */
  static final class Stores {
    final InmemStableStore stable = new InmemStableStore();
    final InmemLogStore log = new InmemLogStore();

    Stores copy() throws IOException {
      Stores copy = new Stores();
      copy.stable.save(stable.load());
      copy.log.write(1, log.read(1, Long.MAX_VALUE));
      return copy;
    }
  }

  final Map<String, Stores> stores = new TreeMap<>();
  final Map<String, MembershipNode> nodes = new TreeMap<>();
  final TreeSet<String> cutOff = new TreeSet<>();

  /** Changes each message before it is sent. */
  UnaryOperator<Envelope> sent = message -> message;

  private final Map<String, ManualHost> hosts = new TreeMap<>();
  private final List<Envelope> underWay = new ArrayList<>();
  private long seed;

  Stores stores(String id) {
    return stores.computeIfAbsent(id, i -> new Stores());
  }

  /** Starts a server with its stores. The new server replaces an earlier one with the same id. */
  MembershipNode start(String id) throws IOException {
    ManualHost host = new ManualHost(new SplittableRandom(++seed));
    host.onSend = message -> underWay.add(sent.apply(message));
    Stores kept = stores(id);
    MembershipNode node =
        MembershipNode.start(
            MembershipParts.setup(RaftConfig.defaults(id)),
            kept.stable,
            kept.log,
            new EchoMachine(),
            host);
    hosts.put(id, host);
    nodes.put(id, node);
    return node;
  }

  /**
   * Returns a group of servers s1, s2 and so on. The group has a leader, and all servers were
   * bootstrapped before their start.
   */
  static ManualGroup running(int servers) throws IOException {
    return new ManualGroup().bootstrap(servers);
  }

  /** Starts the servers of {@link #running} in this group, which may have cut off some of them. */
  ManualGroup bootstrap(int servers) throws IOException {
    Configuration first = Configurations.ofVoters(CoreFixture.servers(servers));
    for (int i = 1; i <= servers; i++) {
      Stores kept = stores("s" + i);
      MembershipNode.bootstrapCluster(kept.stable, kept.log, first);
      start("s" + i);
    }
    run(1_000);
    leader();
    return this;
  }

  ManualHost host(String id) {
    return requireNonNull(hosts.get(id));
  }

  MembershipNode node(String id) {
    return requireNonNull(nodes.get(id));
  }

  /** Crashes a server. Messages that the server has already sent may still arrive. */
  void kill(String id) {
    nodes.remove(id);
    hosts.remove(id);
  }

  /** Returns the only leader among the servers that are not cut off. */
  MembershipNode leader() {
    List<MembershipNode> leading =
        nodes.values().stream()
            .filter(n -> n.state() == Role.LEADER && !cutOff.contains(n.id()))
            .toList();
    assertThat(leading).hasSize(1);
    return leading.get(0);
  }

  /** Returns the ids of all servers that do not lead. */
  List<String> followers() {
    return nodes.keySet().stream().filter(id -> node(id).state() != Role.LEADER).toList();
  }

  /** Lets {@code millis} milliseconds pass. */
  void run(int millis) {
    for (int i = 0; i < millis; i++) {
      List<Envelope> arriving = List.copyOf(underWay);
      underWay.clear();
      for (Envelope message : arriving) {
        ManualHost to = hosts.get(message.getTo());
        if (to != null
            && !cutOff.contains(message.getTo())
            && !cutOff.contains(message.getFrom())) {
          to.deliver(message);
        }
      }
      for (ManualHost host : hosts.values()) {
        host.advance(1);
        host.settle();
      }
    }
  }

  /** Lets time pass until a call is answered, but at most 10 seconds. */
  <T extends @Nullable Object> CompletableFuture<T> await(CompletableFuture<T> call) {
    for (int i = 0; i < 10_000 && !call.isDone(); i++) {
      run(1);
    }
    return call;
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the outcome of a call as text: its result, or the name and message of its exception.
   */
  String outcome(CompletableFuture<?> call) {
    assertThat(await(call)).as("completed").isDone();
    return call.handle(
            (result, thrown) -> {
              if (thrown == null) {
                return text(result);
              }
              Throwable cause =
                  thrown instanceof CompletionException wrapped ? wrapped.getCause() : thrown;
              return requireNonNull(cause).getClass().getSimpleName() + ": " + cause.getMessage();
            })
        .getNow("");
  }

  private static String text(@Nullable Object result) {
    return result instanceof ChangeResult change
        ? Configurations.text(change.configuration())
        : String.valueOf(result);
  }
}
