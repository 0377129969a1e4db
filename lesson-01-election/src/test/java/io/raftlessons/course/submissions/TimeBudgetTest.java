package io.raftlessons.course.submissions;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimeBudgetTest {
  private Duration now = Duration.ofDays(1);
  private final TimeBudget budget = new TimeBudget(Duration.ofSeconds(500), () -> now.toNanos());

  @Test
  void partThatUsesItsWholeShareLeavesAFifthForEachLaterPart() {
    assertThat(budget.share(2, 0)).hasSeconds(300);
    now = now.plusSeconds(300);
    assertThat(budget.share(1, 0)).hasSeconds(100);
    now = now.plusSeconds(100);
    assertThat(budget.share(0, 0)).hasSeconds(100);
  }

  @Test
  void laterPartGetsTheTimeThatAnEarlierPartDidNotUse() {
    now = now.plusSeconds(20);
    assertThat(budget.share(1, 0)).hasSeconds(380);
  }

  @Test
  void partLeavesATwentiethForEachLaterShortPart() {
    assertThat(budget.share(1, 2)).hasSeconds(350);
  }

  @Test
  void shareIsZeroAfterTheBudgetIsUsedUp() {
    now = now.plusSeconds(501);
    assertThat(budget.share(0, 0)).isZero();
  }
}
