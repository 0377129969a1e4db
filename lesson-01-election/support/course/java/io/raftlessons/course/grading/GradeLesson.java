package io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.exercise.ExerciseId;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.grading.Grade.State;
import io.raftlessons.course.grading.Score.Line;
import io.raftlessons.course.testrun.OnlySelected;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Grades the student's files in this JVM and prints the score. The lesson is the one in whose
 * directory the JVM runs. The command reads the system properties of {@link StudentImplementation},
 * and two others: {@code ex} names an exercise that is graded alone, and {@code test} names graded
 * tests that run without a score.
 */
public final class GradeLesson {
  /** The tag of the test method that runs this command. */
  public static final String TAG = "mine";

  /** System property that is true if only the rules and scenarios of an exercise are tested. */
  public static final String ONLY_SHORT = "grade.short";

  private final Lesson lesson = Lesson.current();
  private final Path directory = Path.of("target/score").toAbsolutePath();
  private final List<GradedTest> tests = Score.sorted(GradedTests.of(lesson));
  private final PrintStream out;

  /** The error stream of the console. A run of tests replaces {@code System.err}. */
  private final PrintStream progress = System.err;

  private GradeLesson(PrintStream out) {
    this.out = out;
  }

  /**
   * Grades the lesson and prints the report.
   *
   * @param out receives the report. The student's code does not print to this stream
   * @return whether no test failed
   * @throws UsageException if there is no such exercise or test
   * @throws CompilerErrors if the student's files do not compile
   */
  public static boolean run(PrintStream out) throws IOException {
    // The compiler takes a second. Meanwhile, this thread looks for the graded tests. An error is
    // reported when this thread needs the classes.
    CompletableFuture.runAsync(() -> StudentCode.compile(Lesson.current()));
    return new GradeLesson(out).run();
  }

  private boolean run() throws IOException {
    String exercise = System.getProperty("ex");
    if (exercise != null) {
      ExerciseId id = ExerciseId.known(exercise);
      if (!id.isOf(lesson)) {
        OnlySelected.requireSelected("exercise " + id, id.owner().name());
        return true;
      }
    }
    if (tests.isEmpty()) {
      return true; // this lesson has no exercises
    }
    CompilerErrors.check(lesson);
    if (exercise != null && StudentImplementation.open().contains(exercise)) {
      Assignment assignment = Assignment.find(Assignment.of(lesson), exercise);
      assignment.task().forEach(out::println);
      out.println();
      out.println(Starter.next(assignment));
      return false;
    }
    String names = System.getProperty("test", "");
    if (!names.isEmpty()) {
      return grade(GradedTests.named(tests, names), grades -> true, ScoreText::ofPart);
    }
    return exercise == null
        ? gradeAll()
        : grade(
            tests.stream().filter(test -> test.exercises().contains(exercise)).toList(),
            this::needsLongTests,
            ScoreText::ofAlone);
  }

  /**
   * Runs some tests and prints which of them failed. The files of the last score stay unchanged.
   */
  private boolean grade(
      List<GradedTest> wanted,
      Predicate<List<Grade>> afterShortTests,
      Function<ScoreText, List<String>> report)
      throws IOException {
    GradeRun run = new GradeRun(wanted, afterShortTests);
    List<GradedTest> some = wanted.subList(0, run.grades().size());
    GradeDetails details = details(run, some, run.grades());
    report.apply(new ScoreText(score(some, run.grades()), true, details)).forEach(out::println);
    return details.lines().stream().allMatch(line -> line.grade().state() == State.PASSED);
  }

  /** Returns whether the verdict on an exercise still depends on the tests that take seconds. */
  private boolean needsLongTests(List<Grade> grades) {
    if (Boolean.getBoolean(ONLY_SHORT)
        || grades.stream().anyMatch(grade -> grade.state() == State.FAILED)) {
      return false;
    }
    printFirstVerdict(grades);
    return true;
  }

  /**
   * Prints the result of the short tests, so that the student need not wait for the simulation.
   * Prints nothing if the simulation will be skipped, because an exercise is not started or a test
   * did not end.
   */
  private void printFirstVerdict(List<Grade> grades) {
    if (grades.isEmpty()
        || grades.stream()
            .anyMatch(
                grade ->
                    grade.state() == State.NOT_STARTED
                        || grade.why().contains(TestTimeLimit.GIVEN_UP))) {
      return;
    }
    List<String> red =
        grades.stream().filter(grade -> grade.state() == State.FAILED).map(Grade::test).toList();
    String verdict =
        tests.stream()
            .filter(test -> red.contains(test.id()))
            .findFirst()
            .map(
                first ->
                    "%d of %d tests red, first \"%s\""
                        .formatted(red.size(), grades.size(), first.inWords()))
            .orElse("no test is red");
    progress.println("Rules and scenarios: " + verdict + ". Running the long tests ...");
  }

  private boolean gradeAll() throws IOException {
    GradeRun run =
        new GradeRun(
            tests,
            first -> {
              printFirstVerdict(first);
              return true;
            });
    List<Grade> grades =
        FollowUpFailures.removed(
            tests,
            run.grades(),
            (some, settings) ->
                StudentImplementation.with(settings, () -> new GradeRun(some).grades()));
    GradeDetails details = details(run, tests, grades);
    Score score = score(tests, grades);
    List<String> text = new ScoreText(score, true, details).lines();
    ScoreFiles.write(directory, score, text);
    text.forEach(out::println);
    return details.red().isEmpty();
  }

  private Score score(List<GradedTest> graded, List<Grade> grades) throws IOException {
    return Score.of(lesson, TestedImplementation.inWords(), graded, grades)
        .with(StudentCode.compile(lesson).warnings());
  }

  private GradeDetails details(GradeRun run, List<GradedTest> graded, List<Grade> grades)
      throws IOException {
    Optional<ExerciseId> alone = StudentImplementation.alone();
    List<Line> lines = withFirst(alone, score(graded, grades).lines());
    Optional<Line> red = firstRed(lines);
    Optional<ExerciseId> atFault =
        red.isPresent() && !red.get().grade().why().contains(StudentCode.BROKEN)
            ? ExerciseAtFault.of(red.get())
            : Optional.empty();
    lines = withFirst(atFault, lines);
    List<String> printed = firstRed(lines).map(line -> run.printed(line.test())).orElse(List.of());
    return new GradeDetails(alone, StudentImplementation.open(), lines, atFault, printed);
  }

  private static Optional<Line> firstRed(List<Line> lines) {
    return lines.stream().filter(line -> line.grade().state() == State.FAILED).findFirst();
  }

  /**
   * Returns the lines with the tests of an exercise before all others. These tests say best what is
   * wrong with the exercise. Tests of other exercises may fail too, because they need its code.
   */
  private static List<Line> withFirst(Optional<ExerciseId> exercise, List<Line> lines) {
    String first = exercise.map(ExerciseId::toString).orElse("");
    return lines.stream()
        .sorted(Comparator.comparing(line -> !line.test().exercise().equals(first)))
        .toList();
  }
}
