package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.runtime.Disk;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link RaftServer} to the network, the journal and a {@link Service}. One thread calls
 * all methods.
 */
final class StoreServer {
  /** The number of applied entries between two snapshots. */
  static final int SNAPSHOT_ENTRIES = 100;

  private static final int RETRY_TICKS = 10;

  /** The age of a message in Raft's ticks at which its sender no longer counts as the leader. */
  private static final int HINT_TICKS = 60;

  /** The delay of {@code compact}. Without it, a follower one entry behind needs the snapshot. */
  private static final int COMPACT_TICKS = 20;

  /**
   * The surroundings of a server.
   *
   * @param reports takes {@code voters INDEX NAMES} for an applied configuration, {@code snapshot
   *     INDEX} for a saved snapshot, and {@code installed INDEX} for a leader's snapshot
   * @param millis the time of day, which orders the ids of commands
   * @param runs tells whether the other server with a name may be running
   * @param slowdown the length of Raft's ticks, as a multiple of 10 ms
   */
  record Environment(
      Disk disk,
      Consumer<Envelope.Builder> network,
      Consumer<String> reports,
      RandomGenerator random,
      LongSupplier millis,
      Predicate<String> runs,
      IntSupplier slowdown) {}

  /** The state after an index, which Raft receives at a later tick. */
  private record Compaction(int index, String state, long tick) {}

  private final Program program;
  private final int me;
  private final List<String> names;
  private final Environment environment;
  private final Journal journal;
  private final RaftServer raft;
  private final Service service;
  private final MinorityEntries minorityEntries = new MinorityEntries();

  /** The calls that wait until Raft or the service has returned, so that calls never overlap. */
  private final Queue<Runnable> calls = new ArrayDeque<>();

  /** The next call of {@code compact}; null if none is planned. */
  private @Nullable Compaction compaction;

  /** The index of the last state that was taken for a snapshot, or restored from one. */
  private int lastSnapshot;

  /** The term of the last message that this server has sent; 0 before the first one. */
  private int term;

  /** The sender of the last AppendEntries, and the value of {@link #ticks} at its arrival. */
  private int lastLeader = RaftServer.NOBODY;

  private long lastLeaderTick;

  /** The start of the commands with which this process confirms reads if Raft has no ReadIndex. */
  private final String readPrefix;

  private int lastApplied;
  private long ticks;

  StoreServer(Program program, Implementation classes, int me, Environment environment)
      throws IOException {
    this.program = program;
    this.me = me;
    this.environment = environment;
    names = program.serverNames();
    readPrefix = program.hasStore() ? "read " + newId(environment) + " " : "";
    journal = new Journal(environment.disk());
    RealOutside outside = new RealOutside();
    Snapshot snapshot = journal.snapshot();
    if (snapshot.index() > 0) {
      outside.restore(snapshot);
      environment.reports().accept("snapshot " + snapshot.index());
    }
    raft = classes.raft().start(me, Servers.FIRST.size(), journal.saved(), snapshot, outside);
    if (classes.store().isPresent()) {
      service = Finale.load().service(classes, new RealHost(), environment.random());
    } else {
      service =
          new KeyValueService(new RealHost(), program.hasSnapshots(), () -> newId(environment));
    }
    runCalls();
  }

  private static String newId(Environment environment) {
    return "%012x-%016x"
        .formatted(environment.millis().getAsLong(), environment.random().nextLong());
  }

  /** Returns the term in which this server leads, or 0 if it does not lead. */
  int leaderTerm() {
    return raft.isLeader() ? term : 0;
  }

  Journal journal() {
    return journal;
  }

  MinorityEntries minorityEntries() {
    return minorityEntries;
  }

  void tickRaft() {
    raft.tick();
    runCalls();
  }

  /** Lets 10 ms pass for retries and snapshots, whose pace does not follow Raft's ticks. */
  void tickService() {
    if (++ticks % RETRY_TICKS == 0) {
      service.retry();
      runCalls();
    }
    if (ticks % environment.slowdown().getAsInt() == 0) {
      service.tick();
      runCalls();
    }
    if (compaction != null) {
      if (ticks >= compaction.tick()) {
        compact(compaction.index(), compaction.state());
      }
    } else if (program.hasSnapshots() && lastApplied - lastSnapshot >= SNAPSHOT_ENTRIES) {
      compaction = new Compaction(lastApplied, service.snapshot(), ticks + COMPACT_TICKS);
    }
  }

  /** Replaces all applied entries by a snapshot at once. Returns false if Raft saves none. */
  boolean compact() {
    if (lastApplied > journal.snapshot().index()) {
      compact(lastApplied, service.snapshot());
    }
    return journal.snapshot().index() >= lastApplied;
  }

  private void compact(int index, String state) {
    compaction = null;
    lastSnapshot = Math.max(lastSnapshot, index);
    raftAs(SnapshotServer.class).compact(index, state);
    runCalls();
  }

  void receive(Envelope envelope) {
    int from = Servers.number(envelope.getFrom());
    int appliedBefore = lastApplied;
    if (envelope.hasAppendEntries() && envelope.getTerm() >= journal.saved().currentTerm()) {
      lastLeader = from;
      lastLeaderTick = ticks;
    }
    if (envelope.hasForward() || envelope.hasForwardReply()) {
      service.receive(envelope);
    } else if (Envelopes.isProbe(envelope)) {
      raftAs(ReadServer.class).receive(from, Envelopes.unwrapProbe(envelope));
    } else if (Envelopes.isSnapshot(envelope)) {
      raftAs(SnapshotServer.class).receive(from, Envelopes.unwrapSnapshot(envelope));
      if (lastSnapshot > appliedBefore) {
        environment.reports().accept("installed " + lastSnapshot);
      }
    } else {
      raft.receive(from, Envelopes.unwrap(envelope));
    }
    runCalls();
  }

  /** Completes the answer when the request is done. Retries until the answer is complete. */
  void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    service.submit(request, options, answer);
    runCalls();
  }

  /** Asks a leader to add or remove a voter, unless its log already has that change. */
  void changeVoter(int server, boolean add) {
    Set<Integer> voters = journal.voters();
    if (!raft.isLeader() || voters.contains(server) == add) {
      return;
    }
    if (add) {
      raftAs(MemberServer.class).addVoter(server);
    } else if (voters.size() > 2) {
      raftAs(MemberServer.class).removeServer(server);
    }
    runCalls();
  }

  private void runCalls() {
    while (!calls.isEmpty()) {
      calls.remove().run();
    }
  }

  private <T> T raftAs(Class<T> type) {
    if (!type.isInstance(raft)) {
      throw new IllegalStateException(
          raft.getClass().getSimpleName() + " does not implement " + type.getSimpleName());
    }
    return type.cast(raft);
  }

  private void sendEnvelope(String to, Envelope.Builder envelope) {
    environment.network().accept(envelope.setFrom(names.get(me)).setTo(to));
  }

  private final class RealHost implements Service.Host {
    @Override
    public int me() {
      return me;
    }

    @Override
    public int slowdown() {
      return environment.slowdown().getAsInt();
    }

    @Override
    public OptionalInt leaderHint() {
      // A removed server hears of no later leader, and would name the old one forever.
      boolean isRecent = ticks - lastLeaderTick < (long) HINT_TICKS * slowdown();
      return isRecent && lastLeader != RaftServer.NOBODY
          ? OptionalInt.of(lastLeader)
          : OptionalInt.empty();
    }

    @Override
    public boolean send(int server, Envelope.Builder envelope) {
      if (server == me) {
        calls.add(() -> service.receive(envelope.setFrom(names.get(me)).build()));
        return true;
      }
      boolean runs = environment.runs().test(names.get(server));
      if (runs) {
        sendEnvelope(names.get(server), envelope);
      }
      return runs;
    }

    @Override
    public int leaderTerm() {
      return StoreServer.this.leaderTerm();
    }

    @Override
    public int lastIndex() {
      return Math.max(lastApplied, journal.snapshot().index() + journal.saved().log().size());
    }

    @Override
    public void propose(String command) {
      ifLeader(
          () -> {
            minorityEntries.proposed(new Entry(term, command));
            raft.propose(command);
          });
    }

    @Override
    public void read(int id) {
      if (raft instanceof ReadServer || program.isMine("Store")) {
        ifLeader(() -> raftAs(ReadServer.class).read(id));
      } else { // our store needs reads, and ReadIndex is optional in the student's Raft
        propose(readPrefix + id);
      }
    }

    private void ifLeader(Runnable call) {
      calls.add(
          () -> {
            if (raft.isLeader()) {
              call.run();
            }
          });
    }

    @Override
    public void broadcast(Envelope.Builder envelope) {
      for (String peer : names) {
        if (!peer.equals(names.get(me))) {
          sendEnvelope(peer, envelope.clone());
        }
      }
    }
  }

  private final class RealOutside implements ReadServer.ReadOutside {
    @Override
    public void send(int to, Message message) {
      sendWrapped(to, Envelopes.wrap(message));
    }

    @Override
    public void send(int to, InstallSnapshot message) {
      sendWrapped(to, Envelopes.wrap(message));
    }

    @Override
    public void send(int to, Probe message) {
      sendWrapped(to, Envelopes.wrap(message));
    }

    private void sendWrapped(int to, Envelope.Builder envelope) {
      if (to < 0 || to >= names.size()) {
        throw new IllegalArgumentException(
            "send to server " + to + ": the servers are 0 to " + (names.size() - 1));
      }
      term = Math.max(term, (int) envelope.getTerm());
      sendEnvelope(names.get(to), envelope);
    }

    @Override
    public void save(Saved state) {
      save(state, journal.snapshot());
    }

    @Override
    public void save(Saved state, Snapshot snapshot) {
      boolean isNew = snapshot.index() != journal.snapshot().index();
      try {
        journal.save(state, snapshot);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (isNew) {
        environment.reports().accept("snapshot " + snapshot.index());
      }
    }

    @Override
    public void apply(int index, Entry entry) {
      if (index != lastApplied + 1) {
        throw new IllegalArgumentException(
            "apply of entry " + index + ", but the next entry to apply is " + (lastApplied + 1));
      }
      lastApplied = index;
      minorityEntries.applied(index, entry);
      reportVoters(Voters.in(Entries.command(entry)));
      String command = Entries.command(entry);
      if (program.hasStore() && command.startsWith(readPrefix)) {
        readable(Integer.parseInt(command.substring(readPrefix.length())));
      } else {
        calls.add(() -> service.apply(command));
      }
    }

    @Override
    public void restore(Snapshot snapshot) {
      lastApplied = snapshot.index();
      lastSnapshot = snapshot.index();
      minorityEntries.restored();
      reportVoters(snapshot.voters());
      calls.add(() -> service.restore(snapshot.state()));
    }

    private void reportVoters(Set<Integer> voters) {
      if (!voters.isEmpty()) {
        String list = String.join(",", Servers.names(voters));
        environment.reports().accept("voters " + lastApplied + " " + list);
      }
    }

    @Override
    public void readable(int id) {
      calls.add(() -> service.readable(id));
    }

    @Override
    public int random(int bound) {
      return environment.random().nextInt(bound);
    }
  }
}
