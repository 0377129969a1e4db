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
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.wire.plain.Wire.Packet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Extends the small program's {@link Server} for the console: checks and reports what Raft does,
 * and hosts the {@link Service} of the lesson. One thread calls all methods.
 */
public final class LabServer extends Server {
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
  private final List<String> names;
  private final Environment environment;
  private final Service service;
  private final MinorityEntries minorityEntries = new MinorityEntries();

  /** The term of the last message that this server has sent; 0 before the first one. */
  private int term;

  /** The sender of the last AppendEntries, and the value of {@link #ticks} at its arrival. */
  private int lastLeader = RaftServer.NOBODY;

  private long lastLeaderTick;

  private long ticks;

  LabServer(Program program, Implementation classes, int me, Environment environment) {
    super(me, environment.network(), environment.disk(), environment.random());
    this.program = program;
    this.environment = environment;
    names = program.serverNames();
    Snapshot snapshot = disk.snapshot();
    if (snapshot.index() > 0) {
      reportVoters(snapshot.voters());
      environment.reports().accept("snapshot " + snapshot.index());
    }
    raft = classes.raft().start(me, Servers.FIRST.size(), disk.saved(), snapshot, this);
    if (classes.store().isPresent()) {
      service = Finale.load().service(classes, this, environment.random());
    } else {
      service = new KeyValueService(this, program.hasSnapshots(), () -> newId(environment));
    }
    start(raft, service);
  }

  private static String newId(Environment environment) {
    return "%012x-%016x"
        .formatted(environment.millis().getAsLong(), environment.random().nextLong());
  }

  /** Returns the term in which this server leads, or 0 if it does not lead. */
  public int leaderTerm() {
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

  /** Lets 10 ms pass for retries and snapshots, whose pace does not follow Raft's ticks. */
  void tickService() {
    if (++ticks % RETRY_TICKS == 0) {
      call(service::retry);
    }
    if (ticks % slowdown() == 0) {
      call(service::tick);
    }
    if (program.hasSnapshots()) {
      tickSnapshots();
    }
  }

  /** Replaces all applied entries by a snapshot at once. Returns false if Raft saves none. */
  boolean compact() {
    if (lastApplied > disk.snapshot().index()) {
      ticksToCompaction = 0; // the planned snapshot is older
      call(() -> raftAs(SnapshotServer.class).compact(lastApplied, service.snapshot()));
    }
    return disk.snapshot().index() >= lastApplied;
  }

  @Override
  public void receive(Packet packet) {
    int appliedBefore = lastApplied;
    if (packet.hasAppendEntries()
        && packet.getAppendEntries().getTerm() >= disk.saved().currentTerm()) {
      lastLeader = packet.getFrom();
      lastLeaderTick = ticks;
    }
    super.receive(packet);
    if (packet.hasInstallSnapshot() && lastApplied > appliedBefore) {
      environment.reports().accept("installed " + lastApplied);
    }
  }

  /** Completes the answer when the request is done. Retries until the answer is complete. */
  void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    call(() -> service.submit(request, options, answer));
  }

  /** Asks a leader to add or remove a voter, unless its log already has that change. */
  void changeVoter(int voter, boolean add) {
    Set<Integer> voters = voters();
    if (!raft.isLeader() || voters.contains(voter) == add) {
      return;
    }
    if (add) {
      call(() -> raftAs(MemberServer.class).addVoter(voter));
    } else if (voters.size() > 2) {
      call(() -> raftAs(MemberServer.class).removeServer(voter));
    }
  }

  private <T> T raftAs(Class<T> type) {
    if (!type.isInstance(raft)) {
      throw new IllegalStateException(
          raft.getClass().getSimpleName() + " does not implement " + type.getSimpleName());
    }
    return type.cast(raft);
  }

  // The methods that the service calls

  public int me() {
    return me;
  }

  /** Returns the length of a tick, as a multiple of 10 ms. */
  public int slowdown() {
    return environment.slowdown().getAsInt();
  }

  /** Returns the sender of the last AppendEntries; NOBODY if that message is old. */
  public int leaderHint() {
    // A removed server hears of no later leader, and would name the old one forever.
    return ticks - lastLeaderTick < (long) HINT_TICKS * slowdown() ? lastLeader : RaftServer.NOBODY;
  }

  /** Returns false if a server is known not to run. No packet is sent to such a server. */
  public boolean runs(int server) {
    return server == me || environment.runs().test(names.get(server));
  }

  /** Returns the index of the last entry that this server has saved or applied. */
  int lastIndex() {
    return Math.max(lastApplied, disk.snapshot().index() + disk.saved().log().size());
  }

  @Override
  public void propose(String command) {
    if (raft.isLeader()) {
      minorityEntries.proposed(new Entry(term, command));
    }
    super.propose(command);
  }

  /** Sends a message to all other servers, because Raft does not say which one leads. */
  public void broadcast(String text) {
    IntStream.range(0, names.size()).filter(to -> to != me).forEach(to -> sendText(to, text));
  }

  // The methods that Raft calls

  @Override
  public void send(int to, Message message) {
    term = Math.max(term, message.term());
    super.send(to, message);
  }

  @Override
  protected void transmit(int to, Packet.Builder body) {
    if (to < 0 || to >= names.size()) {
      throw new IllegalArgumentException(
          "send to server " + to + ": the servers are 0 to " + (names.size() - 1));
    } else if (runs(to)) {
      super.transmit(to, body);
    }
  }

  @Override
  public void save(Saved state, Snapshot snapshot) {
    boolean isNew = snapshot.index() != disk.snapshot().index();
    super.save(state, snapshot);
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
    super.apply(index, entry);
    minorityEntries.applied(index, entry);
    reportVoters(Voters.in(Entries.command(entry)));
  }

  @Override
  public void restore(Snapshot snapshot) {
    super.restore(snapshot);
    minorityEntries.restored();
    reportVoters(snapshot.voters());
  }

  private void reportVoters(Set<Integer> voters) {
    if (!voters.isEmpty()) {
      String list = String.join(",", Servers.names(voters));
      environment.reports().accept("voters " + lastApplied + " " + list);
    }
  }
}
