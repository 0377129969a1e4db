package io.raftlessons.emptypage.replica;

import static io.raftlessons.emptypage.network.Network.MAX_PACKET_BYTES;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.network.Packets;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.wire.plain.Wire;
import io.raftlessons.wire.plain.Wire.Packet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Holds the messages for one server until the batch is saved, and sends them in few packets. */
final class Outbox {
  /** The size at which a packet takes no further payload. */
  private static final int FULL_PACKET_BYTES = 1 << 20;

  /** The rate at which a server that does not answer still gets packets. */
  private static final int BYTES_PER_TICK = MAX_PACKET_BYTES / 100;

  private final int me;
  private final Consumer<Packet> network;

  // The messages of the current batch. Of several snapshots, only the last one is kept.
  private @Nullable InstallSnapshot install;
  private final List<Message> messages = new ArrayList<>();
  private final Queue<Probe> probes = new ArrayDeque<>();
  private final Queue<ByteString> payloads = new ArrayDeque<>();

  /** The bytes that were sent after the receiver's last packet. The network may still hold them. */
  private int unansweredBytes;

  Outbox(int me, Consumer<Packet> network) {
    this.me = me;
    this.network = network;
  }

  void add(Message message) {
    // Ten proposals can cause ten AppendEntries, of which the last has the entries of all.
    messages.removeIf(earlier -> includes(message, earlier));
    messages.add(message);
  }

  void add(InstallSnapshot message) {
    install = message;
  }

  void add(Probe probe) {
    probes.add(probe);
  }

  void add(ByteString payload) {
    payloads.add(payload);
  }

  private static boolean includes(Message later, Message earlier) {
    return later instanceof AppendEntries longer
        && earlier instanceof AppendEntries shorter
        && longer.term() == shorter.term()
        && longer.prevLogIndex() == shorter.prevLogIndex()
        && longer.entries().size() >= shorter.entries().size();
  }

  /** Sends all messages, or drops them if packets for a frozen receiver would fill the memory. */
  void flush() {
    if (unansweredBytes < MAX_PACKET_BYTES) {
      sendAll();
    }
    install = null;
    messages.clear();
    probes.clear();
    payloads.clear();
  }

  void receiverHasAnswered() {
    unansweredBytes = 0;
  }

  void tick() {
    unansweredBytes = Math.max(0, unansweredBytes - BYTES_PER_TICK);
  }

  private void sendAll() {
    if (install != null) {
      send(toPacket(install));
    }
    messages.forEach(message -> send(Packets.toPacket(me, message)));
    probes.forEach(probe -> send(toPacket(probe)));
    while (!payloads.isEmpty()) {
      send(takePayloads());
    }
  }

  private void send(Packet packet) {
    unansweredBytes += packet.getSerializedSize();
    network.accept(packet);
  }

  private Packet toPacket(InstallSnapshot message) {
    ByteString snapshot = ByteString.copyFrom(SavedState.encode(message.snapshot()));
    var body = Wire.InstallSnapshot.newBuilder().setTerm(message.term()).setSnapshot(snapshot);
    return Packet.newBuilder().setFrom(me).setInstallSnapshot(body).build();
  }

  private Packet toPacket(Probe probe) {
    var body =
        Wire.Probe.newBuilder()
            .setTerm(probe.term())
            .setRound(probe.round())
            .setIsReply(probe.isReply());
    return Packet.newBuilder().setFrom(me).setProbe(body).build();
  }

  private Packet takePayloads() {
    Packet.Builder packet = Packet.newBuilder().setFrom(me);
    int bytes = 0;
    while (!payloads.isEmpty() && bytes < FULL_PACKET_BYTES) {
      ByteString payload = payloads.remove();
      packet.addPayloads(payload);
      bytes += payload.size();
    }
    return packet.build();
  }
}
