package io.raftlessons.runtime;

import static io.raftlessons.runtime.ControlLane.BACKLOG_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BacklogTest {
  private static final int LARGE = 1 << 20;
  private static final long LATE = 10 * BACKLOG_NANOS;

  private final Backlog backlog = new Backlog();

  @Test
  void largeFrameIsABacklogFromTheTimeLimitUntilItIsConfirmed() {
    long mark = backlog.sent(LARGE, 0);
    assertThat(backlog.exists(BACKLOG_NANOS)).isFalse();
    assertThat(backlog.exists(BACKLOG_NANOS + 1)).isTrue();
    backlog.confirmed(0);
    assertThat(backlog.exists(LATE)).isTrue();
    backlog.confirmed(mark);
    assertThat(backlog.exists(LATE)).isFalse();
  }

  @Test
  void smallFramesGetAMarkOnlyWhenTheyAddUp() {
    assertThat(backlog.sent(Backlog.MIN_BYTES - 1, 0)).isZero();
    assertThat(backlog.exists(LATE)).isFalse();
    assertThat(backlog.sent(1, LATE)).isEqualTo(1);
  }

  @Test
  void marksKeepADistanceInTimeOrInBytes() {
    backlog.sent(LARGE, 0);
    assertThat(backlog.sent(Backlog.SPACING_BYTES - 1, 1)).isZero();
    assertThat(backlog.sent(1, 2)).isEqualTo(2);
    assertThat(backlog.sent(Backlog.MIN_BYTES, 2 + Backlog.SPACING_NANOS)).isEqualTo(3);
  }

  @Test
  void oldestUnconfirmedMarkDecides() {
    backlog.sent(LARGE, 0);
    long second = backlog.sent(LARGE, 1);
    backlog.sent(LARGE, LATE);
    backlog.confirmed(second);
    assertThat(backlog.exists(LATE + BACKLOG_NANOS)).isFalse();
    assertThat(backlog.exists(LATE + BACKLOG_NANOS + 1)).isTrue();
  }

  @Test
  void receiverThatConfirmsNothingGetsALimitedNumberOfMarks() {
    for (int i = 0; i < Backlog.MAX_UNCONFIRMED; i++) {
      backlog.sent(LARGE, i);
    }
    assertThat(backlog.sent(LARGE, LATE)).isZero();
    backlog.confirmed(Long.MAX_VALUE);
    assertThat(backlog.exists(LATE)).isFalse();
    assertThat(backlog.sent(1, LATE)).isEqualTo(Backlog.MAX_UNCONFIRMED + 1);
  }
}
