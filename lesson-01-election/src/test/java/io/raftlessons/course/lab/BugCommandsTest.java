package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.TermRuleBugs;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BugCommandsTest {
  private final BugCommands commands = new BugCommands(Lesson.current(), System.out);

  @Test
  void bugIsSelectedByItsId() throws IOException {
    assertThat(commands.chosen("E01")).extracting(Bug::id).containsExactly("E01");
    assertThat(commands.chosen("T-PRE_VOTE-equal"))
        .extracting(Bug::id)
        .containsOnly("T-PRE_VOTE-equal");
    assertThat(commands.chosen("")).hasSizeGreaterThan(TermRuleBugs.all().size());
  }

  @Test
  void bugOfAnotherLessonIsRefusedWithTheNameOfThatLesson() {
    assertThatThrownBy(() -> commands.zoo("R01"))
        .isInstanceOf(UsageException.class)
        .hasMessageEndingWith("Run the command in lesson-02-replication");
  }

  @Test
  void laterLessonFindsTheOwnerOfAGeneratedBug() throws IOException {
    BugCommands later = new BugCommands(Lesson.all().get(1), System.out);
    assertThat(later.owner("T-PRE_VOTE-equal")).isEqualTo(Lesson.current());
  }

  @ParameterizedTest
  @CsvSource({"e01, E01", "T-PRE_VOTE-equals, T-PRE_VOTE-equal"})
  void unknownBugSuggestsTheMostSimilarId(String id, String nearest) {
    assertThatThrownBy(() -> commands.chosen(id))
        .isInstanceOf(UsageException.class)
        .hasMessage("there is no bug '" + id + "'. Did you mean '" + nearest + "'?");
  }
}
