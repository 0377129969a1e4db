package io.raftlessons.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ScheduleTest {
  private final Schedule schedule = new Schedule(3, 40, 30);

  @Test
  void laterWarmUpsShareTheTimeThatAStartSavesOrLoses() {
    assertThat(schedule.warmUpLimit(2, 140)).isEqualTo(30);
    assertThat(schedule.warmUpLimit(2, 130)).isEqualTo(40);
    assertThat(schedule.warmUpLimit(2, 150)).isEqualTo(20);
    assertThat(schedule.warmUpLimit(2, 200)).isZero();
  }

  @Test
  void warmUpMayBorrowAQuarterOfTheSharesOfUpToThreeLaterStarts() {
    assertThat(schedule.warmUpLimit(0, 0)).isEqualTo(45);
    assertThat(new Schedule(18, 40, 36).warmUpLimit(0, 0)).isEqualTo(63);
  }

  @Test
  void defaultRunTakesLessThan42MinutesIfEachWarmUpReachesItsLimit() {
    Schedule defaults = Schedule.of(new Options());
    double elapsed = 0;
    for (int start = 0; start < defaults.starts(); start++) {
      elapsed += defaults.fixedSeconds() + defaults.warmUpLimit(start, elapsed);
    }
    assertThat(elapsed).isBetween(41 * 60.0, 42 * 60.0);
  }

  @Test
  void fixedWarmUpReplacesTheBudget() {
    Options options = CommandLine.populateCommand(new Options(), "--warm-up", "60");
    assertThat(Schedule.of(options).warmUpSeconds()).isEqualTo(60);
  }
}
