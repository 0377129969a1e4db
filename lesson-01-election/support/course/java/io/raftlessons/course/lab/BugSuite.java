package io.raftlessons.course.lab;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.Section;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.bugs.Matrix;
import io.raftlessons.course.bugs.Zoo;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.ExerciseMethod;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.testrun.NamedTest;
import io.raftlessons.sim.SimulationSuite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the bugs of a lesson. Each lesson with bugs has a subclass. Every build checks that the
 * bugs match their source files. {@code ./mvnw -Pzoo test} runs each bug against the tests that it
 * names, and {@code ./mvnw -Pmatrix test} runs each bug against all graded tests and in the
 * simulator.
 */
public abstract class BugSuite extends CourseCommands {
  private static final Pattern RULE =
      Pattern.compile("(RV|AE|PS|ALL|FOL|CAN|LD|SN|VS|MC|UN|LS|SQ|SO|SW|JN)-[1-9][0-9]?");

  private final Lesson lesson = Lesson.current();

  /** Returns the simulation that must detect the bugs of this lesson. */
  protected abstract Class<? extends SimulationSuite> simulation();

  /** Returns the simulation that must detect this bug. The default is that of the lesson. */
  protected Class<? extends SimulationSuite> simulation(Bug bug) {
    return simulation();
  }

  /** Returns bugs that are generated and have no file. The variants of a bug have the same id. */
  protected List<Bug> generated() {
    return List.of();
  }

  /**
   * This test does not compile the bugs, because that takes long. Only the bug zoo compiles them.
   */
  @Test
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
   * With {@code -Dzoo.bug=ID}, runs only this bug, and only if it belongs to this lesson. With
   * {@code -Dzoo.quick=true}, runs only the first test that each bug names, and does not run the
   * named tests on the reference. That is enough where the normal tests run, too.
   */
  @Tag("zoo")
  @Test
  void everyNamedTestDetectsItsBug() throws IOException, InterruptedException {
    List<Bug> bugs = chosen(System.getProperty("zoo.bug", ""));
    assertThat(new Zoo(lesson, System.out).run(bugs, Boolean.getBoolean("zoo.quick"))).isEmpty();
  }

  /** Runs all bugs that have a file. With {@code -Dzoo.bug=ID}, runs only this bug. */
  @Tag("matrix")
  @Test
  void everyBugIsDetectedByATestAndByTheSimulator() throws IOException, InterruptedException {
    List<Bug> bugs = chosen(System.getProperty("zoo.bug", ""));
    bugs.removeAll(generated());
    List<String> graded = GradedTests.of(lesson).stream().map(GradedTest::id).toList();
    Matrix matrix = new Matrix(lesson, graded, bug -> simulation(bug).getName(), System.out);
    assertThat(matrix.run(bugs)).isEmpty();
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

  /**
   * Returns the bugs of this lesson with a given id.
   *
   * @param id the id, or "" for all bugs
   * @return an empty list if the bug belongs to another lesson
   * @throws UsageException if no lesson has such a bug
   */
  @Override
  protected final List<Bug> chosen(String id) throws IOException {
    List<Bug> bugs = new ArrayList<>(bugsWithFiles());
    bugs.addAll(generated());
    if (!id.isEmpty()) {
      bugs.removeIf(bug -> !bug.isNamed(id));
      if (bugs.isEmpty() && !isOfAnotherLesson(id)) {
        throw UsageException.unknown("bug", id, everyName());
      }
    }
    return bugs;
  }

  private List<String> everyName() throws IOException {
    List<Bug> all = new ArrayList<>(generated());
    for (Lesson each : Lesson.all()) {
      all.addAll(each.bugs());
    }
    List<String> names = new ArrayList<>();
    for (Bug bug : all) {
      names.add(bug.id());
      names.addAll(bug.also());
    }
    return names;
  }

  /**
   * Returns whether another lesson has the bug. The ids of generated bugs begin with T, and only
   * the lesson that generates them knows these ids. A lesson that generates no bugs therefore
   * assumes that another lesson has the bug.
   */
  private boolean isOfAnotherLesson(String id) throws IOException {
    if (id.startsWith("T-")) {
      return generated().isEmpty();
    }
    for (Lesson other : Lesson.all()) {
      if (other.bugs().stream().anyMatch(bug -> bug.isNamed(id))) {
        return true;
      }
    }
    return false;
  }
}
