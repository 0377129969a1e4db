package io.raftlessons.emptypage.run;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Entries;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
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
 * Wraps a {@link RaftReplica} for the console: checks and reports what Raft does, and hosts the
 * {@link Service} of the lesson. One thread calls all methods.
 */
public final class LabServer {
  private static final int RETRY_TICKS = 10;

  /**
   * The surroundings of a server.
   *
   * @param reports takes {@code voters INDEX NAMES} for an applied configuration, {@code snapshot
   *     INDEX} for a saved snapshot, and {@code installed INDEX} for a leader's snapshot
   * @param millis the time of day, which never goes back. It orders the ids of commands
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
  private final int me;
  private final SavedState disk;
  private final RaftReplica<Service> replica;
  private final MinorityEntries minorityEntries = new MinorityEntries();

  /** The term of the last message that this server has sent; 0 before the first one. */
  private int term;

  private int lastApplied;

  /** The index of the last snapshot that was reported; 0 before the first one. */
  private int reportedSnapshot;

  private long ticks;

  LabServer(Program program, Implementation classes, int me, Environment environment) {
    this.me = me;
    disk = environment.disk();
    this.program = program;
    this.environment = environment;
    names = program.serverNames();
    Snapshot snapshot = disk.snapshot();
    lastApplied = snapshot.index();
    if (snapshot.index() > 0) {
      reportVoters(snapshot.voters());
    }
    reportNewSnapshot();
    RaftReplica.RaftFactory watchedRaft =
        (id, servers, saved, start, outside) ->
            classes.raft().start(id, servers, saved, start, new WatchedOutside(outside));
    replica =
        new RaftReplica<>(
            me,
            disk,
            this::transmit,
            environment.random(),
            watchedRaft,
            host -> newService(classes, host));
  }

  private Service newService(Implementation classes, RaftReplica<?> host) {
    if (classes.store().isPresent()) {
      return Finale.load().service(classes, this, host, environment.random());
    }
    return new KeyValueService(this, program.hasSnapshots(), () -> newId(environment));
  }

  private static String newId(Environment environment) {
    return "%012x-%016x"
        .formatted(environment.millis().getAsLong(), environment.random().nextLong());
  }

  /** Returns the term in which this server leads, or 0 if it does not lead. */
  public int leaderTerm() {
    return replica.isLeader() ? term : 0;
  }

  public SavedState disk() {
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
    replica.tick();
  }

  /** Lets 10 ms pass for retries, whose pace does not follow Raft's ticks. */
  void tickService() {
    if (++ticks % RETRY_TICKS == 0) {
      replica.machine().retry();
    }
    if (ticks % slowdown() == 0) {
      replica.machine().tick();
    }
    if (program.hasSnapshots()) {
      replica.compactIfDue();
    }
  }

  /** Saves, and then lets the packets and answers of this batch leave. */
  public void flush() {
    int oldLastIndex = lastIndex();
    replica.flush();
    reportNewSnapshot();
    if (program.hasStore() && replica.isLeader()) { // a node proposes directly to the replica
      List<Entry> log = disk.saved().log();
      int oldEntries = Math.max(0, oldLastIndex - disk.snapshot().index());
      log.stream().skip(oldEntries).forEach(minorityEntries::proposed);
    }
  }

  /** Replaces all applied entries by a snapshot at once. Returns false if Raft saves none. */
  public boolean compact() {
    flush();
    int index = lastApplied;
    if (index > disk.snapshot().index()) {
      replica.compact(index, replica.machine().snapshot());
      flush();
    }
    return disk.snapshot().index() >= index;
  }

  public void receive(Packet packet) {
    int appliedBefore = lastApplied;
    replica.receive(packet);
    if (packet.hasInstallSnapshot() && lastApplied > appliedBefore) {
      flush();
      environment.reports().accept("installed " + lastApplied);
    }
  }

  /** Completes the answer when the request is done. Retries until the answer is complete. */
  public void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    replica.machine().submit(request, options, answer);
  }

  void status(CompletableFuture<Answer> client) {
    answer(client, new Answer(200, replica.status()));
  }

  /** Asks a leader to add or remove a voter, unless its log already has that change. */
  void changeVoter(int voter, boolean add) {
    flush();
    Set<Integer> voters = voters();
    if (add && !voters.contains(voter)) {
      replica.addVoter(voter);
    } else if (!add && voters.contains(voter) && voters.size() > 2) {
      replica.removeServer(voter);
    }
  }

  // The methods that the service calls

  public long millis() {
    return environment.millis().getAsLong();
  }

  /** Returns the length of a tick, as a multiple of 10 ms. */
  public int slowdown() {
    return environment.slowdown().getAsInt();
  }

  /** Returns false if a server is known not to run. No packet is sent to such a server. */
  public boolean runs(int server) {
    return server == me || environment.runs().test(names.get(server));
  }

  /** Returns the index of the last entry that this server has saved or applied. */
  public int lastIndex() {
    return Math.max(lastApplied, disk.snapshot().index() + disk.saved().log().size());
  }

  void propose(String command) {
    minorityEntries.proposed(new Entry(term, command));
    replica.propose(command);
  }

  void answer(CompletableFuture<Answer> client, Answer answer) {
    replica.answer(client, answer);
  }

  /** Sends a message to all other servers, because Raft does not say which one leads. */
  void broadcast(String text) {
    ByteString payload = ByteString.copyFromUtf8(text);
    IntStream.range(0, names.size())
        .filter(to -> to != me)
        .forEach(to -> replica.send(to, payload));
  }

  private void transmit(int to, Packet packet) {
    if (runs(to)) {
      environment.network().accept(to, packet);
    }
  }

  /** Checks and reports the calls of Raft, and passes them on to the replica. */
  private final class WatchedOutside implements ReadOutside {
    private final ReadOutside outside;

    WatchedOutside(ReadOutside outside) {
      this.outside = outside;
    }

    @Override
    public void send(int to, Message message) {
      term = Math.max(term, message.term());
      outside.send(existing(to), message);
    }

    @Override
    public void send(int to, InstallSnapshot message) {
      outside.send(existing(to), message);
    }

    @Override
    public void send(int to, Probe message) {
      outside.send(existing(to), message);
    }

    private int existing(int server) {
      if (server < 0 || server >= names.size()) {
        throw new IllegalArgumentException(
            "send to server " + server + ": the servers are 0 to " + (names.size() - 1));
      }
      return server;
    }

    @Override
    public void save(Saved state) {
      outside.save(state);
    }

    @Override
    public void save(Saved state, Snapshot snapshot) {
      outside.save(state, snapshot);
    }

    @Override
    public void apply(int index, Entry entry) {
      if (index != lastApplied + 1) {
        throw new IllegalArgumentException(
            "apply of entry " + index + ", but the next entry to apply is " + (lastApplied + 1));
      }
      lastApplied = index;
      outside.apply(index, entry);
      minorityEntries.applied(index, entry);
      reportVoters(Voters.in(Entries.command(entry)));
    }

    @Override
    public void restore(Snapshot snapshot) {
      lastApplied = snapshot.index();
      outside.restore(snapshot);
      minorityEntries.restored();
      reportVoters(snapshot.voters());
    }

    @Override
    public void readable(int id) {
      outside.readable(id);
    }

    @Override
    public int random(int bound) {
      return outside.random(bound);
    }
  }

  private void reportNewSnapshot() {
    if (disk.snapshot().index() != reportedSnapshot) {
      reportedSnapshot = disk.snapshot().index();
      environment.reports().accept("snapshot " + reportedSnapshot);
    }
  }

  private void reportVoters(Set<Integer> voters) {
    if (!voters.isEmpty()) {
      String list = String.join(",", Servers.names(voters));
      environment.reports().accept("voters " + lastApplied + " " + list);
    }
  }
}
