package io.raftlessons.emptypage.replica;

import static io.raftlessons.emptypage.RaftServer.NOBODY;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.network.Packets;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.plain.Wire;
import io.raftlessons.wire.plain.Wire.Packet;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Joins Raft to the disk, the network and a state machine of type M, on one thread. */
@Internal
public final class RaftReplica<M extends StateMachine> {
  /** The constructor of a Raft. */
  public interface RaftFactory {
    RaftServer start(int me, int servers, Saved saved, Snapshot snapshot, ReadOutside outside);
  }

  /** The number of voters in a new cluster. */
  public static final int FIRST_SERVERS = 3;

  /** The number of applied entries between two snapshots. */
  public static final int SNAPSHOT_ENTRIES = 100;

  /**
   * The time for which Raft keeps the entries of a new snapshot. Without this delay, a follower
   * that is one entry behind would need the whole snapshot.
   */
  private static final int COMPACT_TICKS = 20;

  /** The longest election timeout. A leader that was not heard for so long counts as gone. */
  private static final int LEADER_TICKS = 60;

  /** The machine's state after an entry, which Raft gets in a later tick. */
  private record Compaction(int index, String state, long dueTick) {}

  private final int me;
  private final RandomGenerator random;
  private final Batch batch;
  private final RaftServer raft;
  private final M machine;

  /**
   * The waiting calls between Raft and the machine. A direct call could enter Raft from within one
   * of its own methods.
   */
  private final Queue<Runnable> laterCalls = new ArrayDeque<>();

  /** Marks the reads that this process sends through the log, if Raft has no ReadIndex. */
  private final String readPrefix;

  private long ticks;
  private int lastApplied;
  private Set<Integer> voters; // of the last applied configuration
  private boolean snapshotRequested;
  private @Nullable Compaction compaction; // null if none is planned

  // The last leader that this server has heard, and the tick of its message
  private int lastLeader = NOBODY;
  private long lastLeaderTick;

  public RaftReplica(
      int me,
      SavedState disk,
      BiConsumer<Integer, Packet> network,
      RandomGenerator random,
      RaftFactory newRaft,
      Function<RaftReplica<?>, M> newMachine) {
    this.me = me;
    this.random = random;
    batch = new Batch(me, disk, network);
    readPrefix = "read " + random.nextLong() + " ";
    Snapshot snapshot = disk.snapshot();
    lastApplied = snapshot.index();
    voters = snapshot.voters();
    raft = newRaft.start(me, FIRST_SERVERS, disk.saved(), snapshot, new RaftOutside());
    machine = newMachine.apply(this);
    if (snapshot.index() > 0) {
      restoreMachine(snapshot);
    }
    runLaterCalls();
  }

  // The methods that the main loop calls

  public void receive(Packet packet) {
    int from = packet.getFrom();
    batch.outbox(from).receiverHasAnswered();
    passToRaft(from, packet);
    for (ByteString payload : packet.getPayloadsList()) {
      laterCalls.add(() -> machine.receive(from, payload));
    }
    runLaterCalls();
  }

  private void passToRaft(int from, Packet packet) {
    if (packet.hasProbe() && raft instanceof ReadServer reader) {
      Wire.Probe probe = packet.getProbe();
      reader.receive(from, new Probe(probe.getTerm(), probe.getRound(), probe.getIsReply()));
    } else if (packet.hasInstallSnapshot()) {
      Wire.InstallSnapshot install = packet.getInstallSnapshot();
      Snapshot snapshot = SavedState.decode(install.getSnapshot().toByteArray());
      raftAs(SnapshotServer.class).receive(from, new InstallSnapshot(install.getTerm(), snapshot));
    } else {
      Packets.toMessage(packet).ifPresent(message -> raft.receive(from, message));
    }
    if (packet.hasAppendEntries() && packet.getAppendEntries().getTerm() >= term()) {
      lastLeader = from;
      lastLeaderTick = ticks;
    }
  }

  public void tick() {
    ticks++;
    batch.tick();
    raft.tick();
    runLaterCalls();
  }

  /** Takes the machine's state when a snapshot is due, and gives it to Raft some ticks later. */
  public void compactIfDue() {
    int newEntries = lastApplied - batch.snapshot().index();
    boolean isDue = newEntries >= SNAPSHOT_ENTRIES || (snapshotRequested && newEntries > 0);
    if (compaction == null && isDue) {
      compaction = new Compaction(lastApplied, machine.snapshot(), ticks + COMPACT_TICKS);
      snapshotRequested = false;
    } else if (compaction != null && ticks >= compaction.dueTick()) {
      compact(compaction.index(), compaction.state());
    }
  }

  /** Replaces the entries up to an applied index by their state, and drops a planned compaction. */
  public void compact(int index, String state) {
    compaction = null;
    raftAs(SnapshotServer.class).compact(index, state);
    runLaterCalls();
  }

  /** Saves once for all tasks after the last flush, and then lets their packets and answers go. */
  public void flush() {
    runLaterCalls();
    batch.flush();
  }

  private void runLaterCalls() {
    while (!laterCalls.isEmpty()) {
      laterCalls.remove().run();
    }
  }

  // The methods that the state machine calls

  public void propose(String command) {
    laterIfLeader(() -> raft.propose(command));
  }

  public void read(int id) {
    if (raft instanceof ReadServer reader) {
      laterIfLeader(() -> reader.read(id));
    } else {
      propose(readPrefix + id); // without ReadIndex, a read goes through the log
    }
  }

  public void addVoter(int server) {
    laterIfLeader(() -> raftAs(MemberServer.class).addVoter(server));
  }

  public void removeServer(int server) {
    laterIfLeader(() -> raftAs(MemberServer.class).removeServer(server));
  }

  /** Sends a message to the state machine of a server, which may be this one. It can be lost. */
  public void send(int to, ByteString payload) {
    if (to == me) {
      laterCalls.add(() -> machine.receive(me, payload));
    } else {
      batch.outbox(to).add(payload);
    }
  }

  /** Gives a client its answer, but only when all that the answer depends on is saved. */
  public <T> void answer(CompletableFuture<T> client, T answer) {
    batch.answerLater(() -> client.complete(answer));
  }

  /** Makes a snapshot due, even if the log is short. */
  public void requestSnapshot() {
    snapshotRequested = true;
  }

  private void laterIfLeader(Runnable call) {
    laterCalls.add(
        () -> {
          if (raft.isLeader()) {
            call.run();
          }
        });
  }

  private <T> T raftAs(Class<T> type) {
    if (!type.isInstance(raft)) {
      throw new IllegalStateException(
          raft.getClass().getSimpleName() + " does not implement " + type.getSimpleName());
    }
    return type.cast(raft);
  }

  // What this server knows

  public int me() {
    return me;
  }

  public M machine() {
    return machine;
  }

  public int term() {
    return batch.state().currentTerm();
  }

  public boolean isLeader() {
    return raft.isLeader();
  }

  /** Returns this server's guess at the leader, or NOBODY. */
  public int leader() {
    if (isLeader()) {
      return me;
    }
    return ticks - lastLeaderTick < LEADER_TICKS ? lastLeader : NOBODY;
  }

  /** Returns the voters of the last applied configuration. */
  public Set<Integer> voters() {
    return voters;
  }

  /** Describes this server as a JSON object. */
  public String status() {
    List<String> fields =
        List.of(
            "\"server\": " + me,
            "\"role\": \"" + role() + "\"",
            "\"term\": " + term(),
            "\"leader\": " + (leader() == NOBODY ? "null" : leader()),
            "\"voters\": " + voters,
            "\"applied\": " + lastApplied,
            "\"saves\": " + batch.saves(),
            "\"savedEntries\": " + batch.savedEntries());
    return "{" + String.join(", ", fields) + "}";
  }

  private void restoreMachine(Snapshot snapshot) {
    try {
      machine.restore(snapshot.state());
    } catch (Exception e) {
      // The machine knows only a text, so its exception does not name the snapshot.
      String problem = "s" + me + " cannot read the snapshot at index " + snapshot.index();
      String advice = ". Keep its files, and run it with the classes that wrote the snapshot";
      e.addSuppressed(new IllegalStateException(problem + advice));
      throw e;
    }
  }

  /** Infers the role, because Raft's interface only says whether the server leads. */
  private String role() {
    if (isLeader()) {
      return "leader";
    }
    boolean campaigns = voters.contains(me) && batch.state().votedFor() == me && leader() == NOBODY;
    return campaigns ? "candidate" : "follower";
  }

  /** The methods that Raft calls. */
  private final class RaftOutside implements ReadOutside {
    @Override
    public void send(int to, Message message) {
      batch.outbox(to).add(message);
    }

    @Override
    public void send(int to, InstallSnapshot message) {
      batch.outbox(to).add(message);
    }

    @Override
    public void send(int to, Probe message) {
      batch.outbox(to).add(message);
    }

    @Override
    public void save(Saved state) {
      batch.saveLater(state, batch.snapshot());
    }

    @Override
    public void save(Saved state, Snapshot snapshot) {
      batch.saveLater(state, snapshot);
    }

    @Override
    public void apply(int index, Entry entry) {
      lastApplied = index;
      String command = Objects.requireNonNullElse(entry.command(), ""); // a no-op may have null
      Set<Integer> newVoters = Voters.in(command);
      if (!newVoters.isEmpty()) {
        voters = newVoters;
      }
      if (command.startsWith(readPrefix)) {
        readable(Integer.parseInt(command.substring(readPrefix.length())));
      } else {
        laterCalls.add(() -> machine.apply(command));
      }
    }

    @Override
    public void restore(Snapshot snapshot) {
      lastApplied = snapshot.index();
      voters = snapshot.voters();
      laterCalls.add(() -> restoreMachine(snapshot));
    }

    @Override
    public void readable(int id) {
      laterCalls.add(() -> machine.readable(id));
    }

    @Override
    public int random(int bound) {
      return random.nextInt(bound);
    }
  }
}
