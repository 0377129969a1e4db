package io.raftlessons.cluster.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class SlowClientMonitorTest {
  /** More bytes than the socket buffers of the operating system hold. */
  private static final int LARGE = 16 << 20;

  private static int firstByteOfAnswer(Socket client) throws IOException {
    client.setSoTimeout(20_000);
    client.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
    return client.getInputStream().read();
  }

  @Test
  void clientThatDoesNotReadItsAnswerLosesTheLastConnection() throws Exception {
    Server server = new Server();
    SlowClientMonitor monitor =
        SlowClientMonitor.makingRoom(new HttpConfiguration(), "test", SlowClientMonitor.ARRIVAL, 1);
    ServerConnector connector =
        HttpConnector.create(server, monitor, "127.0.0.1", 0, Optional.empty());
    server.addConnector(connector);
    server.addBean(new NetworkConnectionLimit(1, server));
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            response.write(true, ByteBuffer.allocate(LARGE), callback);
            return true;
          }
        });
    server.start();
    try (Socket stalled = new Socket("127.0.0.1", connector.getLocalPort())) {
      assertThat(firstByteOfAnswer(stalled)).isEqualTo('H');
      try (Socket next = new Socket("127.0.0.1", connector.getLocalPort())) {
        assertThat(firstByteOfAnswer(next)).isEqualTo('H');
      }
    } finally {
      server.stop();
    }
  }
}
