package io.raftlessons.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.benchmark.replica.Latency;
import org.junit.jupiter.api.Test;

class RepetitionsTest {
  private static final double BUSY = 0.6;
  private static final double QUIET = 0.1;

  private double now;
  private final Repetitions repetitions = new Repetitions(10, () -> now);

  private Measurement inFourSeconds(double rate, double otherCores) {
    now += 4;
    return new Measurement(rate, new Latency(1, 1), 1, otherCores);
  }

  @Test
  void undisturbedMeasurementCountsEvenIfTheDisturbedOneWasFaster() throws Exception {
    Measurement result =
        repetitions.untilUndisturbed(
            () -> now == 0 ? inFourSeconds(900, BUSY) : inFourSeconds(500, QUIET));
    assertThat(result.commandsPerSecond()).isEqualTo(500);
    assertThat(repetitions.usedSeconds()).isEqualTo(4);
  }

  @Test
  void noMeasurementIsRepeatedAfterTheBudgetIsUsedUp() throws Exception {
    assertThat(repetitions.untilUndisturbed(() -> inFourSeconds(1, BUSY)).disturbed()).isTrue();
    assertThat(now).isEqualTo(4 + 12);
    repetitions.untilUndisturbed(() -> inFourSeconds(1, BUSY));
    assertThat(now).isEqualTo(4 + 12 + 4);
  }
}
