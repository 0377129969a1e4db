package io.raftlessons.cluster.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies the default rule to simulated months. The id of a snapshot is its true time. */
class RetentionTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final long WEEK = 7 * DAY;

  private final List<Retention.Candidate> bucket = new ArrayList<>();
  private final TreeSet<Long> uploaded = new TreeSet<>();
  private long now = 1_800_000_000_000L;
  private long clockError;

  private long upload(long pause, boolean isManual) {
    now += pause;
    uploaded.add(now);
    bucket.add(0, new Retention.Candidate("" + now, now + clockError, isManual));
    Map<String, String> reasons = Retention.DEFAULT.select(bucket);
    bucket.removeIf(one -> !reasons.containsKey(one.id()));
    assertThat(bucket.size()).isLessThanOrEqualTo(15);
    return now;
  }

  private TreeSet<Long> kept() {
    return new TreeSet<>(bucket.stream().map(one -> Long.parseLong(one.id())).toList());
  }

  private void uploadHourly(long duration) {
    for (long end = now + duration; now < end; ) {
      upload(HOUR, false);
    }
  }

  /** Checks for each delay that a snapshot predates the mistake, by at most the same delay. */
  private void assertMistakesCanBeUndone() {
    for (long delay : List.of(10 * MINUTE, HOUR, DAY, WEEK)) {
      long mistake = now - delay;
      if (mistake >= uploaded.first()) {
        long oldestUseful = uploaded.floor(Math.max(uploaded.first(), mistake - delay));
        assertThat(kept().floor(mistake))
            .as("the snapshot before a mistake %s minutes ago", delay / MINUTE)
            .isNotNull()
            .isGreaterThanOrEqualTo(oldestUseful);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void mistakesCanBeUndoneThroughMonthsWithQuietPeriodsAndRestarts(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (long end = now + 120 * DAY; now < end; ) {
      // Restarts upload every few seconds.
      long pause = List.of(5_000L, MINUTE, 6 * MINUTE, HOUR).get(random.nextInt(4));
      for (int left = random.nextInt(200); left > 0; left--) {
        upload(pause, random.nextInt(50) == 0);
        assertMistakesCanBeUndone();
      }
      now += random.nextInt(15) == 0 ? random.nextLong(3 * WEEK) : 0;
    }
    uploadHourly(4 * WEEK);
    assertThat(kept().first()).isGreaterThanOrEqualTo(now - 3 * WEEK - HOUR);
  }

  @ParameterizedTest
  @ValueSource(longs = {-3650, -30, 30, 3650})
  void wrongClockKeepsOldAndManualSnapshotsAndLeavesNoneForever(long days) {
    uploadHourly(5 * WEEK);
    long manual = upload(MINUTE, true);
    uploadHourly(2 * DAY);
    clockError = days * DAY;
    uploadHourly(5 * HOUR);
    clockError = 0;
    uploadHourly(DAY);
    assertThat(kept()).contains(manual);
    assertThat(kept().first()).isLessThan(now - WEEK);
    uploadHourly(5 * WEEK);
    assertMistakesCanBeUndone();
    assertThat(kept().first()).isGreaterThanOrEqualTo(now - 3 * WEEK - HOUR);
  }

  @Test
  void lastThreeManualSnapshotsStayForAWeek() {
    uploadHourly(DAY);
    long fourth = upload(1, true);
    List<Long> last = List.of(upload(1, true), upload(1, true), upload(1, true));
    uploadHourly(WEEK);
    assertThat(kept()).containsAll(last).doesNotContain(fourth);
    uploadHourly(WEEK + DAY);
    assertThat(kept()).doesNotContainAnyElementsOf(last);
  }
}
