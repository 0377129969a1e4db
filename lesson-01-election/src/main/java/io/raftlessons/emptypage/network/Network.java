package io.raftlessons.emptypage.network;

import io.raftlessons.wire.plain.Wire.Packet;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/** Carries packets between servers. A packet may be lost or overtaken, but never arrives twice. */
public interface Network extends Closeable {
  int MAX_PACKET_BYTES = 8 << 20;

  /** Starts to send a packet. Never waits or throws, even if the receiver is dead or frozen. */
  void send(int to, Packet packet);

  /** Closes all connections and frees the port. */
  @Override
  void close();

  /** The constructor. It listens on {@code servers.get(me)}. Any thread may call the inbox. */
  interface Factory {
    Network open(int me, List<InetSocketAddress> servers, Consumer<Packet> inbox)
        throws IOException;
  }
}
