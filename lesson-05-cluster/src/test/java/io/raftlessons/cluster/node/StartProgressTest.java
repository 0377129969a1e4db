package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import io.raftlessons.runtime.CapturedLog;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StartProgressTest {
  @AutoClose private final CapturedLog log = new CapturedLog(StartProgress.class).muted();
  private final StartProgress progress = new StartProgress();

  @Test
  void lateNodeLogsItsStepAndTheStacksWithTheirLocks() {
    String own = "thread \"" + Thread.currentThread().getName() + "\"";
    progress.begin("opening its port");
    synchronized (this) {
      progress.explainAfter(Duration.ZERO);
      await().atMost(Duration.ofMinutes(1)).until(() -> log.messages().contains(own));
    }
    assertThat(log.messages().get(0))
        .startsWith("this node is not ready in time: it is opening its port.");
    assertThat(
            log.events().stream()
                .skip(1)
                .map(line -> ThrowableProxyUtil.asString(line.getThrowableProxy())))
        .anySatisfy(
            stack ->
                assertThat(stack)
                    .contains("lateNodeLogsItsStepAndTheStacks", "holds " + getClass().getName()));
  }

  @Test
  void startedNodeSaysWhatItWaitsFor() {
    progress.awaitCluster(() -> Optional.of("no leader is known"));
    assertThat(progress.explain()).contains("waiting for the cluster (no leader is known)");
  }

  @Test
  void readyNodeLogsNothing() {
    progress.awaitCluster(Optional::empty);
    assertThat(progress.explain()).isEmpty();
    assertThat(log.events()).isEmpty();
  }

  @Test
  void nodeThatWaitsForOthersLogsItsReasonWithoutStacks() {
    progress.awaitOthers("waiting for node-2");
    progress.explain();
    assertThat(log.messages())
        .containsExactly("this node is not ready in time: it is waiting for node-2");
  }
}
