package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson5.TunedRaft;
import io.raftlessons.emptypage.steps.ChapterChecks;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the checks of the chapters 8 and 9, whose own lessons have no tuned solution. */
class TunedRaftStepsTest {
  @ParameterizedTest
  @EnumSource(names = {"MEMBERS", "SNAPSHOTS"})
  void tunedSolutionPassesEachStep(Goal goal) {
    Implementation tuned = Implementation.of(TunedRaft::new);

    assertThat(ChapterChecks.of(goal).stream().map(check -> check.run(tuned)))
        .isNotEmpty()
        .allMatch(result -> result.state() == State.PASSED);
  }
}
