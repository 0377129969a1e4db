package io.raftlessons.emptypage.run;

import com.google.protobuf.ByteString;
import io.raftlessons.wire.plain.Wire.Packet;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Measures the round trips between the main loops of the servers. A ping waits for the processor
 * and behind saves like a heartbeat, but never reaches Raft. One thread calls all methods.
 */
final class Pings {
  // No text of a service begins with one of these words.
  private static final ByteString PING = ByteString.copyFromUtf8("ping ");
  private static final ByteString PONG = ByteString.copyFromUtf8("pong ");

  private final String me;
  private final BiConsumer<Integer, Packet> network;
  private final LongSupplier nanos;

  /** The other servers that run. */
  private final Set<String> peers = new TreeSet<>();

  /** The time of each peer's first answer after its start. Holds only servers that run. */
  private final Map<String, Long> connectedAt = new HashMap<>();

  Pings(String me, BiConsumer<Integer, Packet> network, LongSupplier nanos) {
    this.me = me;
    this.network = network;
    this.nanos = nanos;
  }

  static boolean isPingOrAnswer(Packet packet) {
    return packet.getOther().startsWith(PING) || packet.getOther().startsWith(PONG);
  }

  void started(String server) {
    if (!server.equals(me)) {
      peers.add(server);
      connectedAt.remove(server);
    }
  }

  void stopped(String server) {
    peers.remove(server);
    connectedAt.remove(server);
  }

  /** Returns true if another server has started, and is not known to have stopped. */
  boolean runs(String server) {
    return peers.contains(server);
  }

  /** Returns true if other servers run, and all of them have answered. */
  boolean isConnected() {
    return !peers.isEmpty() && connectedAt.size() == peers.size();
  }

  void pingAll() {
    peers.forEach(peer -> send(peer, PING, nanos.getAsLong()));
  }

  /**
   * Answers a ping, or returns the round trip of an answer. A ping that has waited for a new
   * connection is not measured, because connecting is slow even on an idle machine.
   */
  Optional<Duration> receive(Packet packet) {
    String peer = Servers.name(packet.getFrom());
    long sentAt = Long.parseLong(packet.getOther().substring(PING.size()).toStringUtf8());
    if (packet.getOther().startsWith(PING)) {
      send(peer, PONG, sentAt);
    } else if (peers.contains(peer)) {
      long now = nanos.getAsLong();
      if (sentAt - connectedAt.computeIfAbsent(peer, first -> now) > 0) {
        return Optional.of(Duration.ofNanos(now - sentAt));
      }
    }
    return Optional.empty();
  }

  private void send(String peer, ByteString kind, long sentAt) {
    ByteString text = kind.concat(ByteString.copyFromUtf8(Long.toString(sentAt)));
    network.accept(
        Servers.number(peer),
        Packet.newBuilder().setFrom(Servers.number(me)).setOther(text).build());
  }
}
