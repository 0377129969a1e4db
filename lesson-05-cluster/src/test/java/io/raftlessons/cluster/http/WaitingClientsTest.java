package io.raftlessons.cluster.http;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests who gives way at a node with four connections, with real sockets and virtual time. */
class WaitingClientsTest {
  private final WaitingClients waiting = new WaitingClients(false);
  private final List<String> dismissed = new ArrayList<>();
  @AutoClose private final Closer open = Closer.create();

  private void add(String name, int second, boolean endsInput) throws IOException {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      SocketChannel client = open.register(SocketChannel.open(server.getLocalAddress()));
      SocketChannel accepted = open.register(server.accept());
      accepted.configureBlocking(false);
      if (endsInput) {
        client.shutdownOutput();
        await().until(() -> EndedInputs.among(List.of(accepted), false).contains(accepted));
      }
      waiting.add(
          accepted,
          SECONDS.toNanos(second),
          (status, reason) -> dismissed.add(name + " " + status));
    }
  }

  private List<String> dismissedAt(int second, int wanted) {
    waiting.makeRoom(SECONDS.toNanos(second), 4, wanted);
    return dismissed;
  }

  @Test
  void oldestOfTooManyClientsIsDismissedAfterTenSeconds() throws IOException {
    for (String name : List.of("a", "b", "c", "d")) {
      add(name, 0, false);
    }
    assertThat(dismissedAt(9, 1)).isEmpty();
    assertThat(dismissedAt(10, 1)).containsExactly("a 503");
    assertThat(dismissedAt(600, 1)).containsExactly("a 503");
  }

  @Test
  void clientWhoseInputHasEndedWaitsUntilItsConnectionIsNeeded() throws IOException {
    add("a", 0, true);
    add("b", 0, true);
    assertThat(dismissedAt(600, 0)).isEmpty();
    assertThat(dismissedAt(600, 1)).containsExactly("a 499");
  }

  @Test
  void clientsThatHaveLeftDoNotDisplaceAnOlderOne() throws IOException {
    add("patient", 0, false);
    for (String name : List.of("a", "b", "c")) {
      add(name, 60, true);
    }
    assertThat(dismissedAt(60, 0)).isEmpty();
    assertThat(dismissedAt(61, 0)).containsExactly("a 499");
  }
}
