package io.raftlessons.snapshots;

import static io.raftlessons.course.Expectations.expect;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effects;
import io.raftlessons.core.ManualHost;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A group of complete servers without threads. The test controls the time and runs the event loops
 * of all servers. A message arrives one millisecond after it was sent. Messages to and from servers
 * that are cut off or down are lost.
 */
final class ManualCluster {
  /** A state machine that stores all commands as lines of text. */
  static final class Lines implements StateMachine {
    private StringBuilder lines = new StringBuilder();

    /** Whether {@link #snapshot} throws an exception. */
    boolean broken;

    String text() {
      return lines.toString();
    }

    @Override
    public List<byte[]> apply(List<Command> batch) {
      batch.forEach(
          command -> lines.append(new String(command.data(), StandardCharsets.UTF_8)).append('\n'));
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      if (broken) {
        throw new IllegalStateException("no view");
      }
      byte[] now = text().getBytes(StandardCharsets.UTF_8);
      return Snapshot.frozen(Snapshot.ofData(out -> out.write(now)));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      lines = new StringBuilder(new String(snapshot.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  /** The stores of a server, which survive a crash. */
  static final class Stores {
    final InmemStableStore stable = new InmemStableStore();
    InmemLogStore log = new InmemLogStore();
    SnapshotStore snapshots = new InmemSnapshotStore(() -> 1, 2);
  }

  private static final SnapshotConfig BOUNDS =
      new SnapshotConfig(1_000_000, Duration.ofHours(1), 0, 16, 1L << 40);

  final Map<String, Stores> stores = new TreeMap<>();
  final Map<String, Raft> rafts = new TreeMap<>();
  final Map<String, Lines> machines = new TreeMap<>();
  final TreeSet<String> cutOff = new TreeSet<>();

  /** The servers whose I/O loop does not run, so that their syncs do not end. */
  final TreeSet<String> hungDisks = new TreeSet<>();

  /** The servers whose apply loop does not run, so that their state machines fall behind. */
  final TreeSet<String> slowMachines = new TreeSet<>();

  /** The servers whose snapshot loop does not run, so that their views are not written. */
  final TreeSet<String> busyStores = new TreeSet<>();

  /** Returns whether a message is lost. */
  Predicate<Envelope> lost = message -> false;

  /** Returns the message that arrives in place of a sent one. */
  UnaryOperator<Envelope> altered = UnaryOperator.identity();

  /** Receives the effects of every step before they are carried out. */
  BiConsumer<String, Effects> stepped = (id, effects) -> {};

  /** The number of messages with bytes of a snapshot that have arrived. */
  int chunks;

  private final SnapshotConfig bounds;
  private final Map<String, ManualHost> hosts = new TreeMap<>();
  private final List<Envelope> underWay = new ArrayList<>();
  private long seed;

  private ManualCluster(SnapshotConfig bounds) {
    this.bounds = bounds;
  }

  static ManualCluster running(int servers) throws IOException {
    return running(servers, BOUNDS);
  }

  /**
   * Returns a group without servers. The servers of this group will draw other random numbers than
   * those of a group from {@link #running}.
   */
  static ManualCluster empty() {
    return empty(BOUNDS);
  }

  static ManualCluster empty(SnapshotConfig bounds) {
    ManualCluster group = new ManualCluster(bounds);
    group.seed = 1_000;
    return group;
  }

  /** Returns a group of servers s1, s2 and so on, which has a leader. */
  static ManualCluster running(int servers, SnapshotConfig bounds) throws IOException {
    ManualCluster group = new ManualCluster(bounds);
    for (String id : CoreFixture.servers(servers)) {
      Stores stores = group.stores(id);
      MembershipNode.bootstrapCluster(
          stores.stable, stores.log, Configurations.ofVoters(CoreFixture.servers(servers)));
      group.start(id);
    }
    group.run(1_000);
    group.leader();
    return group;
  }

  Stores stores(String id) {
    return stores.computeIfAbsent(id, i -> new Stores());
  }

  /** Starts a server with its stores. */
  Raft start(String id) throws IOException {
    Lines machine = new Lines();
    Raft raft = start(id, machine);
    machines.put(id, machine);
    return raft;
  }

  /** Starts a server with its stores and a state machine of the test. */
  Raft start(String id, StateMachine machine) throws IOException {
    ManualHost host = new ManualHost(new SplittableRandom(++seed));
    host.onSend = underWay::add;
    Stores kept = stores(id);
    Raft.Setup setup =
        SnapshotParts.setup(
            RaftConfig.defaults(id), bounds, (core, input, effects) -> stepped.accept(id, effects));
    Raft raft = Raft.create(setup, machine, kept.log, kept.stable, kept.snapshots, host);
    hosts.put(id, host);
    rafts.put(id, raft);
    return raft;
  }

  void kill(String id) {
    rafts.remove(id);
    hosts.remove(id);
  }

  /** Returns the host of a server, for tests that run its event loops one by one. */
  ManualHost host(String id) {
    return requireNonNull(hosts.get(id));
  }

  Raft raft(String id) {
    return requireNonNull(rafts.get(id));
  }

  Lines machine(String id) {
    return requireNonNull(machines.get(id));
  }

  String text(String id) {
    return machine(id).text();
  }

  Raft leader() {
    List<Raft> leading =
        rafts.values().stream()
            .filter(n -> n.state() == Role.LEADER && !cutOff.contains(n.id()))
            .toList();
    expect("The group had time to elect a leader.", "The number of leaders", leading.size(), 1);
    return leading.get(0);
  }

  String follower() {
    return rafts.keySet().stream()
        .filter(id -> raft(id).state() != Role.LEADER)
        .findFirst()
        .orElseThrow();
  }

  /**
   * Fails the test unless the state machine of a server holds a text. The failure names the first
   * command that differs, because the whole texts are too long for a report.
   */
  void expectText(String situation, String id, String expected) {
    List<String> own = List.of(text(id).split("\n", -1));
    List<String> all = List.of(expected.split("\n", -1));
    for (int i = 0; i < Math.max(own.size(), all.size()); i++) {
      expect(
          situation,
          String.format(Locale.ROOT, "Line %d in the state machine of %s", i + 1, id),
          i < own.size() ? own.get(i) : "",
          i < all.size() ? all.get(i) : "");
    }
  }

  /** Lets {@code millis} milliseconds pass. */
  void run(int millis) {
    for (int i = 0; i < millis; i++) {
      List<Envelope> arriving = List.copyOf(underWay);
      underWay.clear();
      arriving.forEach(this::deliver);
      hosts.forEach(
          (id, host) -> {
            host.advance(1);
            if (hungDisks.contains(id)) {
              List.of("apply", "raft", "callbacks").forEach(loop -> host.loop(loop).run());
            } else if (slowMachines.contains(id)) {
              List.of("io", "raft", "callbacks").forEach(loop -> host.loop(loop).run());
            } else if (busyStores.contains(id)) {
              List.of("io", "apply", "raft", "callbacks").forEach(loop -> host.loop(loop).run());
            } else {
              host.settle();
            }
          });
    }
  }

  private void deliver(Envelope message) {
    ManualHost to = hosts.get(message.getTo());
    boolean cut = cutOff.contains(message.getTo()) || cutOff.contains(message.getFrom());
    if (to == null || cut || lost.test(message)) {
      return;
    }
    if (message.getBodyCase() == BodyCase.INSTALL_SNAPSHOT
        && !message.getInstallSnapshot().getData().isEmpty()) {
      chunks++;
    }
    to.deliver(altered.apply(message));
  }

  /** Lets time pass until a call is answered, but at most 10 seconds. */
  <T extends @Nullable Object> T await(CompletableFuture<T> call) {
    for (int i = 0; i < 10_000 && !call.isDone(); i++) {
      run(1);
    }
    assertThat(call.isDone())
        .withFailMessage("A server got a call 10 s ago. It has not answered, but should have.")
        .isTrue();
    return call.join();
  }

  /** Writes the commands with these numbers, and waits until the leader has applied them. */
  void write(int from, int to) {
    for (int i = from; i <= to; i++) {
      await(leader().apply(("command " + i).getBytes(StandardCharsets.UTF_8)));
    }
  }
}
