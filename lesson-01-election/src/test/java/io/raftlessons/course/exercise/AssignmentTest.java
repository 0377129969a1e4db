package io.raftlessons.course.exercise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class AssignmentTest {
  private static final String ONE =
      """
      id: 1.1
      title: First
      methods: election.ReferenceElection#onVote
      rules: RV-2
      minutes: 20
      stars: 2
      step: 4
      """;

  private static List<Assignment> parse(String text) {
    return Assignment.parse(Lesson.current(), Path.of("exercises.txt"), text.lines().toList());
  }

  @Test
  void exercisesAreParsedInTheirOrder() {
    List<Assignment> two = parse(ONE + "\n" + ONE.replace("1.1", "1.2").replace("First", "Second"));
    assertThat(two).extracting(Assignment::title).containsExactly("First", "Second");
    assertThat(Assignment.find(two, "1.2").summary())
        .isEqualTo("RV-2. exercises/README.md; about 20 minutes.");
    assertThat(parse(ONE.replace("step: 4", "chapter: chapters/5.1-x.md")).get(0).summary())
        .isEqualTo("RV-2. chapters/5.1-x.md; about 20 minutes.");
    assertThatThrownBy(() -> Assignment.find(two, "1.3"))
        .hasMessage("there is no exercise 1.3. The exercises are [1.1, 1.2]");
  }

  @Test
  void invalidExerciseIsRejectedWithTheReason() {
    assertBroken(ONE.replace("stars: 2\n", ""), "exercises.txt: 'stars' is missing");
    assertBroken(ONE.replace("20", "soon"), "exercises.txt: 'minutes' is not a number: soon");
    assertBroken(ONE + "colour: red\n", "exercises.txt: unknown keys: [colour]");
    assertBroken(ONE + "\n" + ONE.replace("step: 4", "step"), "line 15 is neither");
  }

  @Test
  void exerciseOfALaterLessonIsKnown() throws IOException {
    assertThat(Assignment.knownId("2.1").owner().name()).isEqualTo("lesson-02-replication");
  }

  private static void assertBroken(String text, String problem) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(problem);
  }
}
