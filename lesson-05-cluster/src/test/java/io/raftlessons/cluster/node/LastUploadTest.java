package io.raftlessons.cluster.node;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LastUploadTest {
  private static final CompletableFuture<?> DONE = completedFuture(true);
  private static final CompletableFuture<?> NEW_LEADER =
      failedFuture(new IllegalStateException("leadership lost"));
  private static final CompletableFuture<?> BEHIND = failedFuture(new TimeoutException());

  private CompletableFuture<?> leaderUpload = failedFuture(new IOException("bucket is full"));

  private String run(
      boolean hasQuorum, CompletableFuture<?> catchUp, CompletableFuture<?>... flushes) {
    return new LastUpload(() -> hasQuorum, Duration.ofNanos(1))
        .run(
            catchUp,
            List.of(flushes).iterator()::next,
            () -> leaderUpload,
            () -> "it lacks a write",
            Duration.ofMinutes(1))
        .orElse("");
  }

  @Test
  void changeOfTheLeaderCausesARetryAndNoWarning() {
    assertThat(run(true, DONE, NEW_LEADER, NEW_LEADER, DONE)).isEmpty();
  }

  @Test
  void errorOfTheStoreIsReportedWithTheLag() {
    assertThat(run(true, DONE, failedFuture(new IOException("denied")), DONE))
        .contains("failed: denied", "it lacks a write");
  }

  @Test
  void requestIsNotRepeatedWithoutAQuorum() {
    assertThat(run(false, DONE, NEW_LEADER, DONE)).contains("failed: leadership lost");
  }

  @Test
  void nodeThatIsBehindDoesNotWarnIfTheLeaderUploads() {
    leaderUpload = DONE;
    assertThat(run(true, BEHIND, DONE)).isEmpty();
  }

  @Test
  void nodeThatIsBehindReportsWhyTheLeadersUploadHasFailed() {
    assertThat(run(true, BEHIND, DONE)).contains("failed: bucket is full").doesNotContain("quorum");
  }

  @Test
  void nodeThatCannotCatchUpWarnsButNamesNoLagAfterItsUpload() {
    assertThat(run(false, new CompletableFuture<>(), DONE))
        .contains("no quorum")
        .doesNotContain("lacks");
  }
}
