package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class StartProgressTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(StartProgress.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final StartProgress progress = new StartProgress();

  @BeforeEach
  void listen() {
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    logger.addAppender(lines);
    logger.setAdditive(false);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(lines);
    logger.setAdditive(true);
  }

  @Test
  void lateNodeLogsItsStepAndTheStacksWithTheirLocks() {
    String own = "thread \"" + Thread.currentThread().getName() + "\"";
    progress.begin("opening its port");
    synchronized (this) {
      progress.explainAfter(Duration.ZERO);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> lines.list.stream().anyMatch(line -> line.getFormattedMessage().equals(own)));
    }
    assertThat(lines.list.get(0).getFormattedMessage())
        .startsWith("this node is not ready in time: it is opening its port.");
    assertThat(
            lines.list.stream()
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
    assertThat(lines.list).isEmpty();
  }
}
