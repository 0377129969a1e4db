package io.raftlessons.cluster.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StallWatchTest {
  @Test
  void transferStallsOnlyAfterItsLastProgress() {
    AtomicLong checks = new AtomicLong();
    CompletableFuture<Long> stalledAt = new CompletableFuture<>();
    // Every third check sees progress, until the 30th.
    StallWatch.start(
        stalledAt,
        () -> Math.min(checks.incrementAndGet(), 30) / 3,
        Duration.ofMillis(1),
        () -> stalledAt.complete(checks.get()));
    assertThat(stalledAt).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(34L);
  }
}
