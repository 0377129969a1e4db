package io.raftlessons.cluster.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AddressRaceTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void threadThatStartsAfterItsHeadStartStillConnects() throws Exception {
    BlockingQueue<Runnable> attempts = new LinkedBlockingQueue<>();
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      var winner =
          AddressRace.run(List.of(LOOPBACK, LOOPBACK), server.getLocalPort(), LIMIT, attempts::add);
      Runnable first = attempts.take();
      attempts.take(); // The second attempt proves that the head start is over.
      first.run();
      assertThat(winner).isCompletedWithValue(LOOPBACK);
    }
  }

  @Test
  void unexpectedFailureOfAnAttemptEndsTheRace() {
    int invalidPort = 70_000;
    var winner = AddressRace.run(List.of(LOOPBACK), invalidPort, LIMIT);
    assertThatThrownBy(winner::get).hasCauseInstanceOf(IllegalArgumentException.class);
  }
}
