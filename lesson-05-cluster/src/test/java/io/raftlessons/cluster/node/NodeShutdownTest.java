package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class NodeShutdownTest {
  @Test
  void uploadCountsAsCompleteOnlyIfTheNodeHasCaughtUp() {
    CompletableFuture<Boolean> upload = new CompletableFuture<>();
    CompletableFuture<Boolean> stale =
        NodeShutdown.flush(CompletableFuture.failedFuture(new TimeoutException()), () -> upload);
    CompletableFuture<Boolean> current =
        NodeShutdown.flush(CompletableFuture.completedFuture(true), () -> upload);
    assertThat(stale).isNotDone();
    upload.complete(true);
    assertThat(stale).isCompletedWithValue(false);
    assertThat(current).isCompletedWithValue(true);
  }
}
