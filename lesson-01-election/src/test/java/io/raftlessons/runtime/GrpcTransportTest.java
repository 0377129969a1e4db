package io.raftlessons.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class GrpcTransportTest extends NetworkTransportContract {
  @Override
  NetworkTransport create(GrpcOptions options) {
    return new GrpcTransport(options);
  }

  /** A lone voter elects itself on the network thread, and then adds the members as peers. */
  @Test
  void networkThreadCanAddAPeerWhileTheStartWaitsForThatThread() throws Exception {
    NetworkTransport b = start("b");
    NetworkTransport a = create(options("a").build());

    startWhileTheNetworkThreadRuns(a, () -> a.addPeer("b", b.advertisedAddress()))
        .get(SOON.toSeconds(), SECONDS);

    try (a) {
      await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 1);
    }
  }

  @Test
  void startFailsIfTheTransportIsClosedMeanwhile() {
    NetworkTransport a = create(options("a").build());

    FutureTask<?> start = startWhileTheNetworkThreadRuns(a, a::close);

    assertThatThrownBy(() -> start.get(SOON.toSeconds(), SECONDS))
        .cause()
        .isInstanceOf(IOException.class)
        .hasMessageContaining("closed");
    assertThat(a.port()).isEqualTo(-1);
  }

  /** Runs a task on the network thread at the moment when the start waits for that thread. */
  private static FutureTask<?> startWhileTheNetworkThreadRuns(NetworkTransport a, Runnable task) {
    FutureTask<Boolean> start =
        new FutureTask<>(
            () -> {
              a.start();
              return true;
            });
    Thread starter = new Thread(start);
    starter.setDaemon(true);
    NetworkLoop loop = a.loop("raft").orElseThrow();
    loop.execute(
        () -> {
          starter.start();
          await().atMost(SOON).until(() -> waitsForItsPort(starter));
          task.run();
          loop.close();
        });
    return start;
  }

  private static boolean waitsForItsPort(Thread starter) {
    return starter.getState() == Thread.State.WAITING
        && Arrays.toString(starter.getStackTrace()).contains("GrpcListener.start");
  }
}
