package io.raftlessons.emptypage.why;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the marks cover our solutions. {@link MarkedVariantsTest} runs their variants. */
@Tag("slow")
@Tag("release")
class WalkthroughTest {
  private static Walkthrough walkthrough = new Walkthrough(List.of());

  @BeforeAll
  static void read() throws IOException {
    walkthrough = Walkthrough.read();
  }

  private static List<String> unexplained(Step step) throws IOException {
    List<String> lines = new ArrayList<>();
    for (SolutionFile file : step.files()) {
      for (DecisiveCode.Span span : DecisiveCode.in(file)) {
        if (IntStream.rangeClosed(span.first(), span.last())
            .allMatch(line -> step.marksAt(file, line).isEmpty())) {
          lines.add(file.name() + ":" + span.first() + " " + file.code(span.first()));
        }
      }
    }
    return lines;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void everyConditionAssignmentAndSaveHasAMark(int number) throws IOException {
    assertThat(unexplained(walkthrough.step(number)))
        .as("lines of step %s that need a mark in src/test/resources/emptypage/why", number)
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "if (isLeader()) {}",
        "while (isLeader()) {}",
        "boolean stale = term < 3;",
        "int next = isLeader() ? 1 : 0;",
        "term = 1;",
        "this.term += 1;",
        "match[0]++;",
        "log.subList(0, 1).clear();",
        "save();"
      })
  void conditionOrChangeOfStateWithoutAMarkIsReported(String code) throws IOException {
    List<String> lines =
        List.of("class A { int term; int[] match; void f() {", "int local; local = 1;", code, "}}");
    Step step = new Step(2, List.of(new SolutionFile("A.java", lines)), List.of());

    assertThat(unexplained(step)).containsExactly("A.java:3 " + code);
  }

  @Test
  void everyMarkStandsOnALineThatTheListShows() {
    for (Step step : walkthrough.steps()) {
      for (SolutionFile file : step.files()) {
        assertThat(step.marks().stream().filter(mark -> mark.file().equals(file.path())))
            .extracting(Mark::line)
            .as("marked lines of %s", file.path())
            .isSubsetOf(file.linesInMethods());
      }
    }
  }

  @Test
  void marksOfAStepHaveDifferentIds() {
    for (Step step : walkthrough.steps()) {
      assertThat(step.marks()).extracting(Mark::id).doesNotHaveDuplicates();
    }
  }

  @Test
  void everyVariantIsShownAsADifference() {
    assertThat(walkthrough.ownMarks())
        .filteredOn(mark -> mark.variant().isPresent())
        .isNotEmpty()
        .allSatisfy(
            mark -> assertThat(mark.diff()).as(mark.id()).anyMatch(l -> l.matches("[-+].*")));
  }

  @Test
  void laterStepReplacesTheMarkOfALineThatHasBecomeARule() {
    assertThat(IntStream.rangeClosed(2, 5).mapToObj(walkthrough::step))
        .flatExtracting(Step::marks)
        .filteredOn(mark -> mark.id().equals("sendsConfirmedEntriesAgain"))
        .extracting(Mark::kind)
        .containsExactly(Mark.Kind.SPEED, Mark.Kind.SPEED, Mark.Kind.RULE, Mark.Kind.RULE);
  }
}
