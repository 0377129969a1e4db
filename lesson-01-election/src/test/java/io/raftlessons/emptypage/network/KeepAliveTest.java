package io.raftlessons.emptypage.network;

import static org.awaitility.Awaitility.await;

import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests only our network, because keep-alive is optional for students. */
@Tag("slow")
@Tag("release")
class KeepAliveTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  /** The frame with which a server of HTTP/2 completes a connection. */
  private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

  @Test
  void connectionToAFrozenServerIsReplaced() throws IOException {
    List<InetSocketAddress> addresses = TestServer.addresses(2);
    try (Network sender = new PlainNetwork(0, addresses, packet -> {});
        ServerSocketChannel frozen = ServerSocketChannel.open().bind(addresses.get(1))) {
      frozen.configureBlocking(false);
      try (SocketChannel first = sendUntilConnected(sender, frozen)) {
        first.write(ByteBuffer.wrap(EMPTY_SETTINGS));
        sendUntilConnected(sender, frozen).close();
      }
    }
  }

  private static SocketChannel sendUntilConnected(Network sender, ServerSocketChannel receiver) {
    return await("a new connection")
        .atMost(TIMEOUT)
        .until(
            () -> {
              sender.send(1, Packet.getDefaultInstance());
              return receiver.accept();
            },
            Objects::nonNull);
  }
}
