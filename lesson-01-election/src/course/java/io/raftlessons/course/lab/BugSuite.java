package io.raftlessons.course.lab;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.Section;
import io.raftlessons.course.bugs.LessonBugs;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.ExerciseMethod;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.testrun.NamedTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the bugs of a lesson. Each lesson with bugs has a subclass. The slow tests check that the
 * bugs match their source files. {@link BugCommands} runs the bugs.
 */
public abstract class BugSuite extends ProfileAliases {
  private static final Pattern RULE =
      Pattern.compile("(RV|AE|PS|ALL|FOL|CAN|LD|SN|VS|MC|UN|LS|SQ|SO|SW|JN)-[1-9][0-9]?");

  private final Lesson lesson = Lesson.current();

  @Test
  void lessonNamesTheSimulationsOfItsBugs() {
    assertThat(LessonBugs.of(lesson)).isPresent();
  }

  /**
   * This test does not compile the bugs, because that takes long. Only the bug zoo compiles them.
   */
  @Test
  @Tag("slow")
  void everyBugMatchesItsSourceAndItsTestsExist() throws IOException {
    for (Bug bug : bugsWithFiles()) {
      assertThat(bug.mutate(lesson.source(bug))).as(bug.id()).isNotEqualTo(lesson.source(bug));
      for (String test : bug.expect()) {
        assertThat(NamedTest.find(test, BugSuite.class.getClassLoader())).isNotNull();
      }
    }
  }

  /**
   * Every graded test must name a bug that it detects. The bug zoo checks that the test really
   * detects this bug.
   */
  @Test
  void gradedTestsAreWorthAHundredPointsAndEachDetectsABug() throws IOException {
    List<GradedTest> tests = GradedTests.of(lesson);
    assertThat(tests).extracting(GradedTest::id).doesNotHaveDuplicates();
    for (Section section : Section.values()) {
      assertThat(
              tests.stream()
                  .filter(test -> test.section() == section)
                  .mapToInt(GradedTest::points)
                  .sum())
          .as("points of %s", section)
          .isEqualTo(section.points());
    }
    List<String> exercises = Assignment.of(lesson).stream().map(Assignment::id).toList();
    Map<String, Bug> bugs = new TreeMap<>();
    bugsWithFiles().forEach(bug -> bugs.put(bug.id(), bug));
    for (GradedTest test : tests) {
      assertThat(test.points()).as(test.id()).isPositive();
      assertThat(test.exercises()).as(test.id()).allMatch(exercises::contains);
      assertThat(test.rules()).as(test.id()).allMatch(rule -> RULE.matcher(rule).matches());
      assertThat(bugs).as(test.id()).containsKeys(test.bugs().toArray(String[]::new));
      for (String bug : test.bugs()) {
        assertThat(requireNonNull(bugs.get(bug)).expect())
            .as("tests that detect %s", bug)
            .contains(test.id());
      }
    }
  }

  /** Otherwise {@code ./lab} would call a solution with this bug right. */
  @Test
  @Tag("slow")
  void everyBugInAnExerciseNamesAGradedTestOfThisExercise() throws IOException {
    List<GradedTest> tests = GradedTests.of(lesson);
    List<String> missed = new ArrayList<>();
    for (Assignment exercise : Assignment.of(lesson)) {
      List<String> own =
          tests.stream()
              .filter(test -> test.exercises().contains(exercise.id()))
              .map(GradedTest::id)
              .toList();
      for (Bug bug : lesson.publicBugs()) {
        if (isIn(exercise, bug) && bug.expect().stream().noneMatch(own::contains)) {
          missed.add(bug.id() + " in exercise " + exercise.id());
        }
      }
    }
    assertThat(missed).as("bugs that name no graded test of their exercise").isEmpty();
  }

  /** Returns whether the first edit of a bug changes a method that the student writes. */
  private static boolean isIn(Assignment exercise, Bug bug) throws IOException {
    for (ExerciseMethod method : exercise.methods()) {
      if (("io.raftlessons." + bug.file().replace('/', '.'))
              .equals(method.part().solution() + ".java")
          && String.join("\n", method.solution()).contains(bug.edits().get(0).find().strip())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the bugs that have a file. A lesson with a suite has bugs, so an empty list means that
   * the directory is wrong.
   */
  private List<Bug> bugsWithFiles() throws IOException {
    List<Bug> bugs = lesson.bugs();
    assertThat(bugs).as("bugs of %s", lesson.directory()).isNotEmpty();
    return bugs;
  }
}
