package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GradingTest {
  private record Failing(List<Goal> failed) implements Grading.Solution {
    @Override
    public Map<String, String> staticFields() {
      return Map.of();
    }

    @Override
    public Verdict check(Goal goal) {
      return new Verdict(
          goal,
          failed.contains(goal) ? Optional.of(Story.ofBlockedCall(goal, "")) : Optional.empty());
    }

    @Override
    public boolean hasPrinted() {
      return false;
    }
  }

  private static String report(RaftLesson lesson, Goal... failed) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    new Grading(lesson, lesson.goals(), lines::add).grade(new Failing(List.of(failed)));
    return String.join("\n", lines);
  }

  @ParameterizedTest
  @MethodSource("io.raftlessons.emptypage.lab.RaftLesson#rafts")
  void everyRaftHas100Points(RaftLesson lesson) throws InterruptedException {
    assertThat(report(lesson)).endsWith("100 of 100 points");
  }

  @Test
  void earlierStagesEarnNothingWithoutWorkOnTheNewStage() throws InterruptedException {
    assertThat(report(RaftLesson.STORE, Goal.STORE))
        .contains("as soon as stage 6 earns a point")
        .endsWith(" 0 of 100 points");
  }

  @Test
  void newStageComesFirstAndStagesAfterAFailureAreGraded() throws InterruptedException {
    assertThat(report(RaftLesson.SNAPSHOTS, Goal.REPLICATION))
        .containsSubsequence(
            "Stage 5",
            "60 of 60",
            "10 of 10",
            "FAILED   0 of 10",
            "Stage 3",
            "passed",
            "Stage 4",
            "passed")
        .endsWith("90 of 100 points");
  }
}
