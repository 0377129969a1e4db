package io.raftlessons.course.grading;

import io.raftlessons.course.Section;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Grade.State;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps a mistake in one exercise from failing the rule tests of other exercises. For example, a
 * test of reads needs a committed entry, so it fails if the leader commits wrongly.
 *
 * <p>An exercise is wrong if one of its tests fails while the reference's code runs in all other
 * exercises. The remaining failed tests run again with the reference's code in the wrong exercises.
 * A test that still fails has found another mistake, and stays failed.
 */
public final class FollowUpFailures {
  /**
   * Runs tests again on the student's files.
   *
   * @param <E> the checked exception of a run
   */
  public interface Repetition<E extends Exception> {
    /**
     * Returns the grades of the tests.
     *
     * @param settings system properties of {@link StudentImplementation}
     */
    List<Grade> run(List<GradedTest> tests, Map<String, String> settings) throws IOException, E;
  }

  private FollowUpFailures() {}

  /** Returns the grades in the same order, without the failures that other exercises caused. */
  public static <E extends Exception> List<Grade> removed(
      List<GradedTest> tests, List<Grade> grades, Repetition<E> repetition) throws IOException, E {
    Map<String, Grade> byTest = new LinkedHashMap<>();
    grades.forEach(grade -> byTest.put(grade.test(), grade));
    Map<String, List<GradedTest>> redByExercise = new TreeMap<>();
    for (GradedTest test : tests) {
      Grade grade = byTest.get(test.id());
      if (test.section() == Section.RULES && grade != null && grade.state() == State.FAILED) {
        redByExercise.computeIfAbsent(test.exercise(), id -> new ArrayList<>()).add(test);
      }
    }
    // A test that was stopped could take the same time in each repetition.
    if (redByExercise.size() < 2
        || grades.stream().anyMatch(grade -> grade.why().contains(TestTimeLimit.GIVEN_UP))) {
      return grades;
    }
    Set<String> wrong = new TreeSet<>();
    List<GradedTest> others = new ArrayList<>();
    for (Map.Entry<String, List<GradedTest>> red : redByExercise.entrySet()) {
      List<Grade> alone = repetition.run(red.getValue(), Map.of("ex", red.getKey()));
      if (alone.stream().anyMatch(grade -> grade.state() == State.FAILED)) {
        wrong.add(red.getKey());
        alone.stream()
            .filter(grade -> grade.state() == State.FAILED)
            .forEach(grade -> byTest.put(grade.test(), grade));
      }
      red.getValue().stream().filter(test -> hasPassed(test, alone)).forEach(others::add);
    }
    if (!wrong.isEmpty() && !others.isEmpty()) {
      repetition.run(others, Map.of(StudentImplementation.TRIED, String.join(",", wrong))).stream()
          .filter(grade -> grade.state() == State.PASSED)
          .forEach(grade -> byTest.put(grade.test(), grade));
    }
    return List.copyOf(byTest.values());
  }

  private static boolean hasPassed(GradedTest test, List<Grade> grades) {
    return grades.stream()
        .anyMatch(grade -> grade.test().equals(test.id()) && grade.state() == State.PASSED);
  }
}
