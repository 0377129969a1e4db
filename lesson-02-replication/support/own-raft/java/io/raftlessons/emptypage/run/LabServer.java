package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.server.Server;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.wire.plain.Wire.Packet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Wraps the small program's {@link Server} for the console: checks and reports what Raft does, and
 * hosts the {@link Service} of the lesson. One thread calls all methods.
 */
final class LabServer {

  private static final int RETRY_TICKS = 10;

  /** The age of a message in Raft's ticks at which its sender no longer counts as the leader. */
  private static final int HINT_TICKS = 60;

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
      SavedState disk,
      BiConsumer<Integer, Packet> network,
      Consumer<String> reports,
      Random random,
      LongSupplier millis,
      Predicate<String> runs,
      IntSupplier slowdown) {}

  private final Program program;
  private final int me;
  private final List<String> names;
  private final Environment environment;
  private final SavedState disk;
  private final Server server;
  private final RaftServer raft;
  private final Service service;
  private final MinorityEntries minorityEntries = new MinorityEntries();

  /** The term of the last message that this server has sent; 0 before the first one. */
  private int term;

  /** The sender of the last AppendEntries, and the value of {@link #ticks} at its arrival. */
  private int lastLeader = RaftServer.NOBODY;

  private long lastLeaderTick;

  private int lastApplied;
  private long ticks;

  LabServer(Program program, Implementation classes, int me, Environment environment) {
    this.program = program;
    this.me = me;
    this.environment = environment;
    names = program.serverNames();
    disk = environment.disk();
    server = new Server(me, environment.network(), disk, environment.random());
    WatchedOutside outside = new WatchedOutside();
    Snapshot snapshot = disk.snapshot();
    if (snapshot.index() > 0) {
      outside.noteRestored(snapshot);
      environment.reports().accept("snapshot " + snapshot.index());
    }
    raft = classes.raft().start(me, Servers.FIRST.size(), disk.saved(), snapshot, outside);
    if (classes.store().isPresent()) {
      service = Finale.load().service(classes, new RealHost(), environment.random());
    } else {
      service =
          new KeyValueService(new RealHost(), program.hasSnapshots(), () -> newId(environment));
    }
    server.start(raft, service);
  }

  private static String newId(Environment environment) {
    return "%012x-%016x"
        .formatted(environment.millis().getAsLong(), environment.random().nextLong());
  }

  /** Returns the term in which this server leads, or 0 if it does not lead. */
  int leaderTerm() {
    return raft.isLeader() ? term : 0;
  }

  SavedState disk() {
    return disk;
  }

  /** Returns the newest saved configuration, committed or not. */
  Set<Integer> voters() {
    Set<Integer> voters = disk.snapshot().voters();
    for (Entry entry : disk.saved().log()) {
      Set<Integer> next = Voters.in(Entries.command(entry));
      voters = next.isEmpty() ? voters : next;
    }
    return voters;
  }

  MinorityEntries minorityEntries() {
    return minorityEntries;
  }

  void tickRaft() {
    server.call(raft::tick);
  }

  /** Lets 10 ms pass for retries and snapshots, whose pace does not follow Raft's ticks. */
  void tickService() {
    if (++ticks % RETRY_TICKS == 0) {
      server.call(service::retry);
    }
    if (ticks % environment.slowdown().getAsInt() == 0) {
      server.call(service::tick);
    }
    if (program.hasSnapshots()) {
      server.tickSnapshots();
    }
  }

  /** Replaces all applied entries by a snapshot at once. Returns false if Raft saves none. */
  boolean compact() {
    if (lastApplied > disk.snapshot().index()) {
      server.call(() -> raftAs(SnapshotServer.class).compact(lastApplied, service.snapshot()));
    }
    return disk.snapshot().index() >= lastApplied;
  }

  void receive(Packet packet) {
    int appliedBefore = lastApplied;
    if (packet.hasAppendEntries()
        && packet.getAppendEntries().getTerm() >= disk.saved().currentTerm()) {
      lastLeader = packet.getFrom();
      lastLeaderTick = ticks;
    }
    server.receive(packet);
    if (packet.hasInstallSnapshot() && lastApplied > appliedBefore) {
      environment.reports().accept("installed " + lastApplied);
    }
  }

  /** Completes the answer when the request is done. Retries until the answer is complete. */
  void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    server.call(() -> service.submit(request, options, answer));
  }

  /** Asks a leader to add or remove a voter, unless its log already has that change. */
  void changeVoter(int voter, boolean add) {
    Set<Integer> voters = voters();
    if (!raft.isLeader() || voters.contains(voter) == add) {
      return;
    }
    if (add) {
      server.call(() -> raftAs(MemberServer.class).addVoter(voter));
    } else if (voters.size() > 2) {
      server.call(() -> raftAs(MemberServer.class).removeServer(voter));
    }
  }

  private <T> T raftAs(Class<T> type) {
    if (!type.isInstance(raft)) {
      throw new IllegalStateException(
          raft.getClass().getSimpleName() + " does not implement " + type.getSimpleName());
    }
    return type.cast(raft);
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
    public boolean send(int to, String text) {
      boolean runs = to == me || environment.runs().test(names.get(to));
      if (runs) {
        server.sendText(to, text);
      }
      return runs;
    }

    @Override
    public int leaderTerm() {
      return LabServer.this.leaderTerm();
    }

    @Override
    public int lastIndex() {
      return Math.max(lastApplied, disk.snapshot().index() + disk.saved().log().size());
    }

    @Override
    public void propose(String command) {
      if (raft.isLeader()) {
        minorityEntries.proposed(new Entry(term, command));
      }
      server.propose(command);
    }

    @Override
    public void read(int id) {
      server.read(id);
    }

    @Override
    public void broadcast(String text) {
      for (int peer = 0; peer < names.size(); peer++) {
        if (peer != me) {
          server.sendText(peer, text);
        }
      }
    }
  }

  /** Passes each call of Raft on to the server. */
  private final class WatchedOutside implements ReadServer.ReadOutside {
    @Override
    public void send(int to, Message message) {
      noteMessage(to, message.term());
      server.send(to, message);
    }

    @Override
    public void send(int to, InstallSnapshot message) {
      noteMessage(to, message.term());
      server.send(to, message);
    }

    @Override
    public void send(int to, Probe message) {
      noteMessage(to, message.term());
      server.send(to, message);
    }

    private void noteMessage(int to, int messageTerm) {
      if (to < 0 || to >= names.size()) {
        throw new IllegalArgumentException(
            "send to server " + to + ": the servers are 0 to " + (names.size() - 1));
      }
      term = Math.max(term, messageTerm);
    }

    @Override
    public void save(Saved state) {
      save(state, disk.snapshot());
    }

    @Override
    public void save(Saved state, Snapshot snapshot) {
      boolean isNew = snapshot.index() != disk.snapshot().index();
      server.save(state, snapshot);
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
      server.apply(index, entry);
    }

    @Override
    public void restore(Snapshot snapshot) {
      noteRestored(snapshot);
      server.restore(snapshot);
    }

    void noteRestored(Snapshot snapshot) {
      lastApplied = snapshot.index();
      minorityEntries.restored();
      reportVoters(snapshot.voters());
    }

    private void reportVoters(Set<Integer> voters) {
      if (!voters.isEmpty()) {
        String list = String.join(",", Servers.names(voters));
        environment.reports().accept("voters " + lastApplied + " " + list);
      }
    }

    @Override
    public void readable(int id) {
      server.readable(id);
    }

    @Override
    public int random(int bound) {
      return server.random(bound);
    }
  }
}
