package io.raftlessons.course.grading;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.exercise.TaskText;
import io.raftlessons.course.grading.Score.Line;
import io.raftlessons.course.lab.launcher.LastReport;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Grade.State;
import io.raftlessons.course.testrun.ShownCheck;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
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
  /** System property that is true if only the rules and scenarios of an exercise are tested. */
  public static final String ONLY_SHORT = "grade.short";

  /** Follows the course of a grading. */
  public interface Listener {
    /** Receives the tests before the first of them runs. */
    default void planned(List<GradedTest> tests) {}

    /** Receives the result of the rules and scenarios, if long tests follow. */
    void firstVerdict(GradeReport report);
  }

  private final Lesson lesson = Lesson.current();
  private final List<GradedTest> tests = Score.sorted(GradedTests.of(lesson));
  private final Listener listener;

  private GradeLesson(Listener listener) {
    this.listener = listener;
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
    PrintStream progress = System.err; // a run of tests replaces System.err
    long start = System.nanoTime();
    ShownCheck shown = ShownCheck.of("exercises");
    if (TestTimeLimit.isDebugged()) {
      System.setProperty(GradeRun.FIRST, shown.name());
    }
    GradeReport report = report(first -> first.lines().forEach(progress::println));
    if (StudentImplementation.isInClone()) {
      shown.save(report.red().isEmpty() ? "" : report.red().get(0).test().id());
      record(report);
    }
    if (report.score().isPresent()) {
      Path directory = Path.of("target/score").toAbsolutePath();
      ScoreFiles.write(directory, report.score().get(), report.lines());
    }
    unwrittenTask().forEach(out::println);
    withProgress(report).forEach(out::println);
    if (!report.rows().isEmpty()) {
      GraderWarnings.ofTime(Duration.ofNanos(System.nanoTime() - start)).forEach(out::println);
      GraderWarnings.ofExercises(Lesson.current()).forEach(out::println);
    }
    return report.passed();
  }

  private static List<String> withProgress(GradeReport report) throws IOException {
    if (report.score().isEmpty() || !StudentImplementation.isInClone()) {
      return report.lines();
    }
    return new CourseProgress(Lesson.current()).addTo(report.lines(), hasBegun(report));
  }

  private static boolean hasBegun(GradeReport report) throws IOException {
    List<String> exercises = Assignment.of(Lesson.current()).stream().map(Assignment::id).toList();
    return !report.passed() || !StudentCode.allOpen().containsAll(exercises);
  }

  /**
   * Returns the task of the exercise that is graded alone; empty once the student has written it.
   */
  private static List<String> unwrittenTask() throws IOException {
    for (Assignment exercise : Assignment.of(Lesson.current())) {
      if (exercise.id().equals(System.getProperty("ex"))
          && StudentCode.allOpen().contains(exercise.id())) {
        return TaskText.of(exercise);
      }
    }
    return List.of();
  }

  /** Records the report, unless a reader of the book has only asked for the progress. */
  private static void record(GradeReport report) throws IOException {
    if (!System.getProperty("test", "").isEmpty()) {
      if (!report.red().isEmpty()) { // One test that passes does not finish an exercise.
        recordFailure(report.red().get(0).test(), exerciseForHint(report));
      }
    } else if (!report.rows().isEmpty() && hasBegun(report)) {
      LastReport.recordExercises(System.getProperty("ex", ""), exerciseForHint(report));
    }
  }

  /** Lets later commands continue with an exercise, and with a check that has its failed test. */
  public static void recordFailure(GradedTest test, String exercise) throws IOException {
    LastReport.recordExercises(test.exercises().contains(exercise) ? exercise : "", exercise);
  }

  /** Returns the exercise at fault, or else the first unwritten one, or else the graded one. */
  private static String exerciseForHint(GradeReport report) throws IOException {
    if (!report.red().isEmpty()) {
      return System.getProperty("ex", report.red().get(0).exercise());
    }
    return Assignment.of(Lesson.current()).stream()
        .map(Assignment::id)
        .filter(StudentCode.allOpen()::contains)
        .findFirst()
        .orElse(System.getProperty("ex", ""));
  }

  /** Grades the lesson like {@link #run}, but prints nothing and writes no score. */
  public static GradeReport report(Listener listener) throws IOException {
    return new GradeLesson(listener).report();
  }

  private GradeReport report() throws IOException {
    String exercise = System.getProperty("ex");
    if (exercise != null) {
      ExerciseId id = Assignment.knownId(exercise);
      if (!id.isOf(lesson)) {
        return GradeReport.ofText(true, List.of());
      }
    }
    if (tests.isEmpty()) {
      return GradeReport.ofText(true, List.of()); // this lesson has no exercises
    }
    CompilerErrors.check(lesson);
    if (exercise != null && StudentCode.allOpen().contains(exercise)) {
      Assignment assignment = Assignment.find(Assignment.of(lesson), exercise);
      return GradeReport.ofText(false, List.of(Starter.next(assignment)));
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

  /** Runs some tests and reports which of them failed, without a score. */
  private GradeReport grade(
      List<GradedTest> wanted,
      Predicate<List<Grade>> afterShortTests,
      Function<ScoreText, List<String>> report)
      throws IOException {
    listener.planned(wanted);
    GradeRun run = new GradeRun(wanted, afterShortTests);
    List<GradedTest> some = wanted.subList(0, run.grades().size());
    GradeDetails details = details(run, some, run.grades());
    Score score = score(some, run.grades());
    return GradeReport.ofPart(
        score, details, report.apply(new ScoreText(score, true, details)), run.output(details));
  }

  /** Returns whether the verdict on an exercise still depends on the tests that take seconds. */
  private boolean needsLongTests(List<Grade> grades) {
    if (Boolean.getBoolean(ONLY_SHORT)
        || grades.stream().anyMatch(grade -> grade.state() == State.FAILED)) {
      return false;
    }
    reportFirstVerdict(grades);
    return true;
  }

  /**
   * Reports the result of the short tests, so that the student need not wait for the simulation.
   * Reports nothing if the simulation will be skipped, because an exercise is not started or a test
   * did not end.
   */
  private void reportFirstVerdict(List<Grade> grades) {
    if (grades.isEmpty()
        || grades.stream()
            .anyMatch(
                grade ->
                    grade.state() == State.NOT_STARTED
                        || grade.why().contains(TestTimeLimit.GIVEN_UP))) {
      return;
    }
    List<GradedTest> ran =
        tests.stream()
            .filter(test -> grades.stream().anyMatch(grade -> grade.test().equals(test.id())))
            .toList();
    try {
      Score score = score(ran, grades);
      List<Line> red = GradeDetails.of(score).red();
      String verdict =
          red.isEmpty()
              ? "no test is red"
              : String.format(
                  Locale.ROOT,
                  "%d of %d tests red, first \"%s\"",
                  red.size(),
                  grades.size(),
                  red.get(0).test().inWords());
      listener.firstVerdict(
          GradeReport.ofPart(
              score,
              GradeDetails.of(score),
              List.of("Rules and scenarios: " + verdict + ". Running the long tests ..."),
              Optional.empty()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private GradeReport gradeAll() throws IOException {
    listener.planned(tests);
    GradeRun run =
        new GradeRun(
            tests,
            first -> {
              reportFirstVerdict(first);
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
    return GradeReport.ofLesson(
        score, details, new ScoreText(score, true, details).lines(), run.output(details));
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
    return new GradeDetails(alone, StudentCode.allOpen(), lines, atFault, printed);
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
