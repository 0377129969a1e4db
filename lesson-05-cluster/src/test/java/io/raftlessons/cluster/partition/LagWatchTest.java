package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LagWatchTest {
  private static final long SECOND = 1_000_000_000;

  private final LagWatch watch = new LagWatch();

  @Test
  void partitionThatIsAlwaysASecondBehindUnderLoadKeepsUp() {
    for (int second = 1; second < 20; second++) {
      assertThat(watch.isBehind(second * SECOND, second * 50_000, (second - 1) * 50_000)).isFalse();
    }
  }

  @Test
  void partitionIsBehindUntilItAppliesNewRecordsInTime() {
    assertThat(watch.isBehind(0, 1_000, 0)).isFalse();
    assertThat(watch.isBehind(3 * SECOND, 1_300, 600)).isTrue();
    assertThat(watch.isBehind(5 * SECOND, 1_500, 1_000)).isTrue();
    assertThat(watch.isBehind(8 * SECOND, 1_800, 1_600)).isTrue();
    assertThat(watch.isBehind(9 * SECOND, 1_900, 1_890)).isFalse();
  }

  @Test
  void pauseOfTheWholeNodeIsNoLag() {
    watch.isBehind(0, 10, 5);
    assertThat(watch.isBehind(60 * SECOND, 20, 15)).isFalse();
  }
}
