package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Verdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NextStepTest {
  private static String afterPassing(RaftLesson lesson, List<Goal> goals) {
    List<Verdict> verdicts =
        goals.stream().map(goal -> new Verdict(goal, Optional.empty())).toList();
    return String.join("\n", NextStep.after(lesson, verdicts));
  }

  @ParameterizedTest
  @EnumSource(Goal.class)
  void passedStageLeadsToTheFollowingChapter(Goal goal) {
    assertThat(afterPassing(RaftLesson.of(goal), List.of(goal)))
        .endsWith(Chapter.ofStage(goal.number()).next().orElseThrow().path() + ".");
  }

  @Test
  void completeStoreLeadsToTheIngress() {
    assertThat(afterPassing(RaftLesson.STORE, RaftLesson.STORE.goals()))
        .contains("Next: chapter 13,");
  }

  @Test
  void stageOfAnEarlierLessonDoesNotLeadBackToThatLesson() {
    assertThat(afterPassing(RaftLesson.SNAPSHOTS, List.of(Goal.ELECTION)))
        .isEqualTo("Next: ./lab raft grades all stages together.");
  }
}
