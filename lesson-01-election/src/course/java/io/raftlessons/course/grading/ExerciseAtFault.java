package io.raftlessons.course.grading;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.Section;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.grading.Score.Line;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Grade.State;
import io.raftlessons.course.testrun.Outcome.Colour;
import io.raftlessons.course.testrun.SimulatedRuns;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the exercise that makes a test fail. Most tests need several exercises, and the exercise
 * that the test grades may be correct. So this class repeats the test, and each time replaces the
 * student's code in one exercise by the reference's code. The exercise at fault is the one whose
 * replacement makes the test pass.
 */
final class ExerciseAtFault {
  private static final Pattern STUDENTS_LINE = Pattern.compile("in (My\\w+)\\.java, line (\\d+)");
  private static final Pattern SEED = Pattern.compile("seed (\\d+) ");

  private final GradedTest test;
  private final Grade grade;

  private ExerciseAtFault(Line red) {
    test = red.test();
    grade = red.grade();
  }

  /** Returns the exercise at fault; empty if no single replacement makes the test pass. */
  static Optional<ExerciseId> of(Line red) throws IOException {
    return new ExerciseAtFault(red).find();
  }

  private Optional<ExerciseId> find() throws IOException {
    Optional<ExerciseId> atLine = atStudentsLine();
    if (grade.why().contains(TestTimeLimit.GIVEN_UP)) {
      return atLine; // each repetition of the test could take the same time
    }
    Set<ExerciseId> candidates = new LinkedHashSet<>();
    atLine.ifPresent(candidates::add);
    candidates.add(ExerciseId.of(test.exercise()));
    candidates.addAll(new TreeSet<>(test.exercises().stream().map(ExerciseId::of).toList()));
    for (Assignment other : Assignment.of(Lesson.current())) {
      candidates.add(ExerciseId.of(other.id())); // tests may run exercises that they do not name
    }
    Set<String> open = StudentCode.allOpen();
    candidates.removeIf(
        StudentImplementation.replaced().or(exercise -> open.contains(exercise.toString())));
    if (candidates.size() == 1) {
      return candidates.stream().findFirst();
    }
    Optional<ExerciseId> found = candidates.stream().filter(this::isGreenWithout).findFirst();
    if (!grade.trace().isEmpty() && failedSeed().isEmpty()) {
      // A repetition may have overwritten the student's trace page. Running the test once more
      // restores this page.
      new GradeRun(List.of(test));
    }
    return found;
  }

  /**
   * Returns the exercise that contains the student's line at which the test failed or was stopped.
   */
  private Optional<ExerciseId> atStudentsLine() throws IOException {
    Matcher line = STUDENTS_LINE.matcher(grade.why());
    if (line.find()) {
      return StudentCode.compile(Lesson.current()).exerciseAt(line.group(1) + ":" + line.group(2));
    }
    return Optional.empty();
  }

  private boolean isGreenWithout(ExerciseId exercise) {
    return StudentImplementation.with(
        Map.of(StudentImplementation.TRIED, exercise.toString()), this::isGreen);
  }

  /**
   * Runs the test again and returns whether it passes. A simulation runs only up to the seed that
   * failed, and a failed run is not shrunk.
   */
  private boolean isGreen() {
    Optional<Integer> seed = failedSeed();
    if (seed.isEmpty()) {
      return new GradeRun(List.of(test)).grades().get(0).state() == State.PASSED;
    }
    String simulation = "io.raftlessons." + test.id().substring(0, test.id().indexOf('#'));
    String seeds = SimulatedRuns.name(simulation, seed.get());
    ClassLoader loader = new MutantLoader(Map.of(), getClass().getClassLoader());
    return SimulatedRuns.of(seeds, loader).colour() == Colour.GREEN;
  }

  /** Returns the first seed that failed; empty if the test is not a simulation. */
  private Optional<Integer> failedSeed() {
    Matcher seed = SEED.matcher(grade.why());
    return test.section() == Section.SIMULATION && seed.lookingAt()
        ? Optional.of(Integer.parseInt(seed.group(1)))
        : Optional.empty();
  }
}
