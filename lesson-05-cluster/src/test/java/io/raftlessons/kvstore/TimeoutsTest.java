package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeoutsTest {
  @ParameterizedTest(name = "a tick takes {0} ms")
  @CsvSource({"1, 5000", "10, 500", "50, 100", "500, 100"})
  void ingressTimesOutBeforeTheHttpThreadStopsWaiting(int tickMillis, int timeoutTicks) {
    Duration tick = Duration.ofMillis(tickMillis);
    Timeouts timeouts = new Timeouts(tick);
    assertThat(timeouts.ticks()).isEqualTo(timeoutTicks);
    assertThat(timeouts.longestWait()).isGreaterThan(tick.multipliedBy(timeouts.ticks()));
  }
}
