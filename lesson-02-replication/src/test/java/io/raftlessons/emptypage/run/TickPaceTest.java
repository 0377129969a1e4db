package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TickPaceTest {
  private long nanos;
  private final TickPace pace = new TickPace(() -> nanos);

  @Test
  void ticksFollowTheSlowestRecentRoundTrip() {
    pace.measured(5);
    assertThat(pace.slowdown()).isEqualTo(1);
    pace.measured(150);
    nanos += TickPace.MEMORY.toNanos();
    pace.measured(5);
    assertThat(pace.slowdown()).isEqualTo(3);
    nanos++;
    pace.measured(5);
    assertThat(pace.slowdown()).isEqualTo(1);
  }

  @Test
  void verySlowRoundTripsReachTheLimitAndWarnOnce() {
    assertThat(pace.measured(150)).isEmpty();
    assertThat(pace.measured(9_000).orElseThrow()).contains("machine is busy", "9000 ms");
    assertThat(pace.measured(9_000)).isEmpty();
    assertThat(pace.slowdown()).isEqualTo(TickPace.MAX_SLOWDOWN);
  }
}
