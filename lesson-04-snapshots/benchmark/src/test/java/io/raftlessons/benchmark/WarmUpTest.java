package io.raftlessons.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.benchmark.WarmUp.Result;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  private double now = 1000;
  private int windows;

  /** The time up to which the JIT compilers are busy. */
  private double compilingUntil;

  @Test
  void levelRateDoesNotCountAsWarmWhileTheCompilersAreBusy() throws Exception {
    compilingUntil = now + 90;
    assertThat(withRates(100).runUntilLevel(36)).isEqualTo(new Result(36, true));
    assertThat(withRates(100).runUntilLevel(120)).isEqualTo(new Result(63, false));
  }

  @Test
  void constantRateEndsTheWarmUpAfterSixWindows() throws Exception {
    assertThat(withRates(100).runUntilLevel(60)).isEqualTo(new Result(18, false));
  }

  @Test
  void warmUpContinuesUntilTheRateStopsRising() throws Exception {
    assertThat(withRates(10, 20, 40, 60, 80, 100, 102).runUntilLevel(60))
        .isEqualTo(new Result(30, false));
  }

  @Test
  void oneFastAndOneStalledWindowDoNotHideARise() throws Exception {
    assertThat(withRates(50, 200, 60, 70, 80, 0).runUntilLevel(18)).isEqualTo(new Result(18, true));
  }

  @Test
  void risingRateEndsTheWarmUpWithinTheLimitAndIsReported() throws Exception {
    assertThat(withRates(1, 2, 3, 4, 5, 6, 7, 8).runUntilLevel(23)).isEqualTo(new Result(21, true));
  }

  @Test
  void stalledEngineDoesNotCountAsWarm() throws Exception {
    assertThat(withRates(100, 0).runUntilLevel(30)).isEqualTo(new Result(30, true));
  }

  @Test
  void fixedWarmUpLastsItsTimeRegardlessOfTheRates() throws Exception {
    assertThat(withRates(100).runFor(0)).isEqualTo(new Result(0, false));
    assertThat(windows).isZero();
    assertThat(withRates(100).runFor(61)).isEqualTo(new Result(61, false));
  }

  /** Returns a warm-up whose windows have these rates. The last rate repeats. */
  private WarmUp withRates(double... rates) {
    return new WarmUp(
        seconds -> {
          now += seconds;
          double rate = rates[Math.min(windows++, rates.length - 1)];
          return new WarmUp.Sample(rate, now <= compilingUntil ? 1 : 0);
        },
        () -> now);
  }
}
