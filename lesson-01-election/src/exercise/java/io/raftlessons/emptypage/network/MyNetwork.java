package io.raftlessons.emptypage.network;

import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/**
 * Your own network, which chapter 3 explains. "./lab network" and OwnNetworkTest test it. Keep your
 * helper classes in this file.
 */
public final class MyNetwork implements Network {
  public MyNetwork(int me, List<InetSocketAddress> servers, Consumer<Packet> inbox)
      throws IOException {
    // The course uses our network until you remove this exception.
    throw new UnsupportedOperationException("not written yet");
  }

  @Override
  public void send(int to, Packet packet) {}

  @Override
  public void close() {}
}
