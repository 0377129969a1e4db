package io.raftlessons.emptypage.server;

import static io.raftlessons.emptypage.network.Network.MAX_PACKET_BYTES;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.network.Packets;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.wire.plain.Wire;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.Random;
import java.util.function.BiConsumer;

/**
 * Joins Raft to the network, the disk and a state machine, on one thread.
 *
 * @deprecated use {@link io.raftlessons.emptypage.replica.RaftReplica}
 */
@Deprecated
public class Server implements ReadOutside {
  /** The number of applied entries between two snapshots. */
  public static final int SNAPSHOT_ENTRIES = 100;

  /** The delay of {@code compact}. Without it, a follower one entry behind needs the snapshot. */
  private static final int COMPACT_TICKS = 20;

  protected final int me;
  protected final SavedState disk;
  protected RaftServer raft;
  protected int lastApplied;
  private final BiConsumer<Integer, Packet> network;
  private final Random random;
  private final String readPrefix; // marks this process's reads in the log
  private final Queue<Runnable> laterCalls = new ArrayDeque<>();
  private final int[] unansweredBytes = new int[ReadServer.MAX_SERVERS]; // by receiver
  private StateMachine machine;
  private Runnable compaction = () -> {};
  protected int ticksToCompaction; // 0 if no compaction is planned

  @SuppressWarnings("NullAway.Init") // Raft and the machine need this object, so start sets them
  public Server(int me, BiConsumer<Integer, Packet> network, SavedState disk, Random random) {
    this.me = me;
    this.network = network;
    this.disk = disk;
    this.random = random;
    readPrefix = "read " + random.nextLong() + " ";
    lastApplied = disk.snapshot().index();
  }

  public void start(RaftServer raft, StateMachine machine) {
    this.raft = raft;
    this.machine = machine;
    if (disk.snapshot().index() > 0) {
      call(() -> machine.restore(disk.snapshot().state()));
    }
  }

  /** Runs a call, and then the calls that it has caused, so that no two calls overlap. */
  public void call(Runnable first) {
    for (Runnable next = first; next != null; next = laterCalls.poll()) {
      next.run();
    }
  }

  public void tickRaft() {
    Arrays.setAll(unansweredBytes, to -> Math.max(0, unansweredBytes[to] - MAX_PACKET_BYTES / 100));
    call(raft::tick);
  }

  public void receive(Packet packet) {
    unansweredBytes[packet.getFrom()] = 0;
    call(() -> dispatch(packet.getFrom(), packet));
  }

  private void dispatch(int from, Packet packet) {
    if (packet.hasOther()) {
      machine.receive(from, packet.getOther().toStringUtf8());
    } else if (packet.hasProbe() && raft instanceof ReadServer reader) {
      var probe = packet.getProbe();
      reader.receive(from, new Probe(probe.getTerm(), probe.getRound(), probe.getIsReply()));
    } else if (packet.hasInstallSnapshot()) {
      var install = packet.getInstallSnapshot();
      Snapshot snapshot = SavedState.decode(install.getSnapshot().toByteArray());
      ((SnapshotServer) raft).receive(from, new InstallSnapshot(install.getTerm(), snapshot));
    } else {
      Packets.toMessage(packet).ifPresent(message -> raft.receive(from, message));
    }
  }

  /** Takes the machine's state when the log is long, and gives it to Raft some ticks later. */
  public void tickSnapshots() {
    if (ticksToCompaction == 0 && lastApplied - disk.snapshot().index() >= SNAPSHOT_ENTRIES) {
      int index = lastApplied;
      String state = machine.snapshot();
      compaction = () -> ((SnapshotServer) raft).compact(index, state);
      ticksToCompaction = COMPACT_TICKS;
    } else if (ticksToCompaction > 0 && --ticksToCompaction == 0) {
      call(compaction);
    }
  }

  // The methods that the state machine calls

  public boolean isLeader() {
    return raft.isLeader();
  }

  public void propose(String command) {
    laterCalls.add(() -> ifLeader(() -> raft.propose(command)));
  }

  public void read(int id) {
    if (raft instanceof ReadServer reader) {
      laterCalls.add(() -> ifLeader(() -> reader.read(id)));
    } else {
      propose(readPrefix + id); // without ReadIndex, a read goes through the log
    }
  }

  private void ifLeader(Runnable call) {
    if (raft.isLeader()) {
      call.run();
    }
  }

  public void sendText(int to, String text) {
    if (to == me) {
      laterCalls.add(() -> machine.receive(me, text));
    } else {
      transmit(to, Packet.newBuilder().setOther(ByteString.copyFromUtf8(text)));
    }
  }

  /** Limits a silent server to MAX_PACKET_BYTES in 100 ticks, or its packets fill the memory. */
  protected void transmit(int to, Packet.Builder body) {
    if (unansweredBytes[to] < MAX_PACKET_BYTES) {
      Packet packet = body.setFrom(me).build();
      unansweredBytes[to] += packet.getSerializedSize();
      network.accept(to, packet);
    }
  }

  // The methods that Raft calls

  @Override
  public void send(int to, Message message) {
    transmit(to, Packets.toPacket(me, message).toBuilder());
  }

  @Override
  public void send(int to, InstallSnapshot message) {
    ByteString snapshot = ByteString.copyFrom(SavedState.encode(message.snapshot()));
    var body = Wire.InstallSnapshot.newBuilder().setTerm(message.term()).setSnapshot(snapshot);
    transmit(to, Packet.newBuilder().setInstallSnapshot(body));
  }

  @Override
  public void send(int to, Probe message) {
    var body = Wire.Probe.newBuilder().setTerm(message.term()).setRound(message.round());
    transmit(to, Packet.newBuilder().setProbe(body.setIsReply(message.isReply())));
  }

  @Override
  public void save(Saved state) {
    save(state, disk.snapshot());
  }

  @Override
  public void save(Saved state, Snapshot snapshot) {
    try {
      disk.save(state, snapshot);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // ends the main loop before Raft can confirm anything
    }
  }

  @Override
  public void apply(int index, Entry entry) {
    lastApplied = index;
    String command = entry.command() == null ? "" : entry.command();
    if (command.startsWith(readPrefix)) {
      readable(Integer.parseInt(command.substring(readPrefix.length())));
    } else {
      laterCalls.add(() -> machine.apply(command));
    }
  }

  @Override
  public void restore(Snapshot snapshot) {
    lastApplied = snapshot.index();
    laterCalls.add(() -> machine.restore(snapshot.state()));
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
