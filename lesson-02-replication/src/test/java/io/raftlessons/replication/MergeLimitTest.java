package io.raftlessons.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MergeLimitTest {
  private static final long MILLI = 1_000_000;
  private static final long TARGET = 150 * MILLI;

  private final MergeLimit limit = new MergeLimit(TARGET);

  /** The limit tries one command more than fits, in order to notice a change of the costs. */
  private static boolean isAboutTheTarget(long nanos) {
    return nanos <= TARGET + 5 * MILLI;
  }

  /** Applies waiting batches of one size, and returns the time of each call. */
  private List<Long> calls(int commands, int batchSize, long nanosPerCall, long nanosPerCommand) {
    List<Long> times = new ArrayList<>();
    for (int left = commands; left > 0; ) {
      int count = Math.min(left, limit.entries(batchSize));
      times.add(nanosPerCall + count * nanosPerCommand);
      limit.measured(count, nanosPerCall + count * nanosPerCommand);
      left -= count;
    }
    return times;
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 140, 2_000})
  void machineWithAFixedCostCatchesUpInFewCalls(long millisPerCall) {
    assertThat(calls(10_000, 1, millisPerCall * MILLI, 1_000)).hasSizeLessThan(20);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5_000})
  void callsOfAMachineWithACostPerCommandFitIntoTheTarget(int batchSize) {
    calls(3, 1, 0, 5 * MILLI);
    assertThat(calls(10_000, batchSize, 0, 5 * MILLI)).allMatch(MergeLimitTest::isAboutTheTarget);
  }

  @Test
  void oneQuickCommandDoesNotMergeManySlowOnes() {
    calls(1, 1, 0, 1_000);
    assertThat(calls(10_000, 1, 0, 5 * MILLI)).allMatch(MergeLimitTest::isAboutTheTarget);
  }

  @Test
  void longFirstCallDoesNotCountAsAFixedCost() {
    calls(700, 700, 0, 5 * MILLI);
    assertThat(calls(10_000, 1, 0, 5 * MILLI)).allMatch(MergeLimitTest::isAboutTheTarget);
  }

  @Test
  void batchOfAMachineWithAFixedCostStaysWhole() {
    calls(1, 1, 125 * MILLI, 0);
    assertThat(calls(6_000, 3_000, 125 * MILLI, 0)).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {80, 125, 149, 151, 175, 1_000})
  void machineWhoseFixedCostHasGrownGetsLargeBatchesAgain(long millisPerCall) {
    calls(100, 1, MILLI, 0);
    calls(1, 1, millisPerCall * MILLI, 0);
    assertThat(calls(100_000, 1, millisPerCall * MILLI, 0)).hasSizeLessThan(25);
  }
}
