package io.raftlessons.course.submissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.lab.OurSteps;
import io.raftlessons.emptypage.lab.RaftLesson;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the column {@code equal_code} for the classes that {@code ./lab raft skip} writes. */
@Tag("slow")
@Tag("release")
class SkippedCodeTest {
  private static EqualCode comparisonIn(RaftLesson lesson) throws IOException {
    return new EqualCode(
        new Lesson(Lesson.current().directory().resolveSibling(lesson.directory())));
  }

  @ParameterizedTest
  @EnumSource
  void studentsWhoSkipAreNeverNamedAsEachOthersCopy(Goal goal) throws IOException {
    EqualCode code = comparisonIn(RaftLesson.of(goal));
    for (ChapterStep step : OurSteps.of(goal)) {
      List<String> files = List.copyOf(OurSteps.studentFilesAfter(step).values());
      List<String> unmarked =
          files.stream().map(text -> text.replace("continues our", "")).toList();
      code.add("ann", List.of(files));
      code.add("bob", List.of(unmarked));

      assertThat(code.of("ann")).isEqualTo("the reference (skipped step " + step.label() + ")");
      assertThat(code.of("bob")).doesNotContain("ann");
    }
  }

  private static String afterChapter4() throws IOException {
    ChapterStep step = OurSteps.of(RaftLesson.FIGURE_2.goals().get(1)).get(2);
    return OurSteps.studentFilesAfter(step).get("MyRaft.java");
  }

  @Test
  void skipWithoutItsCommentIsRecognizedByItsMethods() throws IOException {
    EqualCode code = comparisonIn(RaftLesson.FIGURE_2);
    code.add("ann", List.of(List.of(afterChapter4().replace("continues our", ""))));
    assertThat(code.of("ann")).isEqualTo("the reference (as after step 4.3)");
  }

  @Test
  void copyOfAStudentsWorkAfterASkipIsStillNamed() throws IOException {
    EqualCode code = comparisonIn(RaftLesson.FIGURE_2);
    List<String> continued = List.of(afterChapter4().replace("nextIndex", "next"));
    code.add("ann", List.of(continued));
    code.add("bob", List.of(continued));
    assertThat(code.of("ann")).isEqualTo("the reference (skipped step 4.3); bob");
  }

  @Test
  void skipInAnEarlierLessonIsNotNamed() throws IOException {
    EqualCode code = comparisonIn(RaftLesson.MEMBERS);
    code.add("ann", List.of(List.of(afterChapter4())));
    code.add("bob", List.of(List.of(afterChapter4())));
    assertThat(code.of("ann")).isEmpty();
  }
}
