package io.raftlessons.course.submissions;

import io.raftlessons.course.BrokenBugException;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.RefusedFilesException;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.bugs.ZooJvm;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.FollowUpFailures;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.grading.GraderWarnings;
import io.raftlessons.course.grading.Score;
import io.raftlessons.course.grading.SeparateExercise;
import io.raftlessons.course.grading.SeparateExercise.Part;
import io.raftlessons.course.grading.SeparateScore;
import io.raftlessons.course.grading.SubmittedParts;
import io.raftlessons.course.hunt.Hunt;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import io.raftlessons.runtime.GarbageCollector;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Grades submissions of the current lesson, each in a JVM of its own. Nothing that a submission
 * prints or writes can change its points. The points come from the grader's own code in that JVM,
 * which sends the results over a pipe, together with a random number that the submission does not
 * know.
 */
public final class Grader {
  /**
   * The limits for each part of a submission: the exercises, the hunt, and each part of a separate
   * exercise.
   *
   * @param test the time limit for one test
   * @param total the time limit for all tests of a part together
   * @param heap the maximum size of the heap, such as {@code 512m}
   */
  public record Limits(Duration test, Duration total, String heap) {
    /** Returns the limits that the system properties set, or the defaults. */
    public static Limits usual() {
      return new Limits(
          Duration.ofSeconds(Integer.getInteger("grade.test.seconds", 60)),
          Duration.ofSeconds(Integer.getInteger("grade.seconds", GraderWarnings.SECONDS_FOR_PART)),
          System.getProperty("grade.heap", "512m"));
    }
  }

  /** The end of a message about a failure of the grader. */
  static final String ADVICE =
      " (check the JDK, the course's files, the free memory, --test-seconds, and --heap or -Dgrade.heap)";

  private static final Duration TO_COMPILE = Duration.ofSeconds(60);

  /** System properties that an instructor can set, and that the JVM of a submission also needs. */
  private static final List<String> SETTINGS = List.of("sim.from", "grade.seeds");

  private final Lesson lesson;
  private final Sandbox sandbox;
  private final Limits limits;

  /**
   * Whether submissions that use forbidden classes are refused. Only a test of the grader turns
   * this check off.
   */
  private final boolean strict;

  private final List<GradedTest> tests;
  private final ControlRun control;

  public Grader(Lesson lesson, Sandbox sandbox, Limits limits) {
    this(lesson, sandbox, limits, GradedTests.of(lesson), true);
  }

  Grader(Lesson lesson, Sandbox sandbox, Limits limits, List<GradedTest> tests, boolean strict) {
    this(lesson, sandbox, limits, tests, strict, new ControlRun(lesson));
  }

  private Grader(
      Lesson lesson,
      Sandbox sandbox,
      Limits limits,
      List<GradedTest> tests,
      boolean strict,
      ControlRun control) {
    this.lesson = lesson;
    this.sandbox = sandbox;
    this.limits = limits;
    this.tests = tests;
    this.strict = strict;
    this.control = control;
  }

  /**
   * Checks the instructor's settings and bugs. A mistake in them would cost students their points.
   *
   * @throws UsageException with every mistake
   */
  static void checkSetup(Lesson lesson) throws IOException {
    List<String> problems = new ArrayList<>();
    for (String key : List.of("grade.seconds", "grade.test.seconds", "grade.seeds")) {
      if (Integer.getInteger(key, 1) < 1) {
        problems.add("-D" + key + " must be at least 1, but is " + System.getProperty(key));
      }
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      List<Bug> tested = lesson.publicBugs();
      for (Bug bug : lesson.bugs()) {
        try {
          if (tested.contains(bug)) {
            bug.mutate(lesson.source(bug)); // the course's own tests compile the public bugs
          } else {
            compiler.compile(lesson, bug);
          }
        } catch (BrokenBugException e) {
          problems.add(String.valueOf(e.getMessage()));
        }
      }
    } catch (BrokenBugException unreadable) {
      problems.add(String.valueOf(unreadable.getMessage()));
    }
    if (!problems.isEmpty()) {
      throw new UsageException(
          "The grading cannot begin. Correct the following, and run the command again:\n"
              + String.join("\n", problems));
    }
  }

  /** Throws if the grader itself has failed, for example because a JVM could not start. */
  private static void requireVerdict(Outcome outcome) throws IOException {
    if (outcome.colour() == Colour.BROKEN) {
      throw new IOException(outcome.why() + ADVICE);
    }
  }

  /** Throws if our own solution also fails one of the tests that a submission has failed. */
  private void requireControl(List<String> failed, Duration limit, long deadline)
      throws IOException, InterruptedException {
    control.require(failed, root -> jvm(sandbox, limits, settings(root)), limit, deadline);
  }

  /** Returns a grader that ends each part after this time, or earlier if its limits say so. */
  Grader within(Duration time) {
    Duration total = time.compareTo(limits.total()) < 0 ? time : limits.total();
    return new Grader(
        lesson, sandbox, new Limits(limits.test(), total, limits.heap()), tests, strict, control);
  }

  List<SeparateExercise> separateExercises() {
    return SeparateExercise.of(lesson);
  }

  /**
   * Runs the tests in a submission against the lesson's bugs. Returns an empty value if the
   * submission has no tests.
   *
   * @param work the directory into which {@link #grade} has copied the submission
   */
  public Optional<Hunt.Result> hunt(Path work) throws IOException, InterruptedException {
    List<Path> tests = Hunt.tests(work);
    if (tests.isEmpty()) {
      return Optional.empty();
    }
    long deadline = System.nanoTime() + limits.total().toNanos();
    Hunt.Result result;
    try (ZooJvm jvm = jvm(sandbox, limits, List.of())) {
      result = new Hunt(lesson, jvm).run(work, tests, limits.total());
    }
    if (result.hasFailedTest()) {
      // Any one graded test shows whether a JVM of this grader can run tests.
      requireControl(List.of(this.tests.get(0).id()), limits.test(), deadline);
    }
    return Optional.of(result);
  }

  /**
   * Grades one part of a {@link SeparateExercise}. A part that is not submitted gets 0 points.
   *
   * @param work the directory into which {@link #grade} has copied the submission
   */
  SeparateScore gradeSeparately(SeparateExercise exercise, Part part, Path work)
      throws IOException, InterruptedException {
    StagedPart staged = new StagedPart(work, part.file());
    if (!staged.isSubmitted()) {
      return staged.notFound(exercise, part);
    }
    Optional<String> refusal = staged.refusal();
    if (refusal.isPresent()) {
      return SeparateScore.notGraded(exercise, part, refusal.get()).withNotes(staged.notes());
    }
    List<String> settings =
        List.of(
            "-Draft.exercises=" + staged.root().toAbsolutePath(),
            "-D" + SeparateScore.PART + "=" + part.file());
    long deadline = System.nanoTime() + limits.total().toNanos();
    try (ZooJvm jvm = jvm(sandbox, limits, settings)) {
      Outcome outcome =
          jvm.run(Map.of(), List.of(SeparateScore.JOB), limits.total(), deadline).stream()
              .findFirst()
              .orElse(
                  new Outcome(
                      SeparateScore.JOB, Colour.RED, 0, "the submission exceeded its time limit"));
      requireVerdict(outcome);
      return SeparateScore.of(exercise, part, outcome).withNotes(staged.notes());
    }
  }

  private ZooJvm jvm(Sandbox sandbox, Limits limits, List<String> settings) {
    List<String> options =
        new ArrayList<>(
            List.of(
                "-Xms0", // cancels an initial heap in JAVA_TOOL_OPTIONS, which may exceed -Xmx
                "-Xmx" + limits.heap(),
                "-XX:MaxDirectMemorySize=64m",
                "-XX:+ExitOnOutOfMemoryError",
                GarbageCollector.option(),
                "-XX:TieredStopAtLevel=1",
                "-Dfile.encoding=UTF-8", // as in ./lab, whatever the locale of this machine is
                "-ea"));
    options.addAll(settings);
    return new ZooJvm(
        lesson.directory(), limits.test(), sandbox.wrapper(), options, Redirect.DISCARD);
  }

  /**
   * Grades a submission.
   *
   * @param source a directory or a zip file
   * @param work an empty directory, into which the submission is copied
   */
  public Score grade(Path source, Path work) throws IOException, InterruptedException {
    return grade(FileNames.of(source), List.of(source), work);
  }

  /**
   * Grades a submission that consists of several files.
   *
   * @param sources directories, zip files and single files of one student
   * @param work an empty directory, into which the submission is copied
   */
  Score grade(String name, List<Path> sources, Path work) throws IOException, InterruptedException {
    Submission submission;
    try {
      submission = Submission.stage(lesson, sources, work);
    } catch (RefusedFilesException e) {
      return score(name, none(String.valueOf(e.getMessage())));
    }
    if (submission.missing().size() == StudentPart.of(lesson).size()) {
      return score(name, none(submission.whatIsMissing())).with(submission.notes());
    }
    List<String> warnings = new ArrayList<>(submission.warnings());
    return score(name, run(submission, warnings)).with(warnings);
  }

  private Score score(String name, List<Grade> grades) throws IOException {
    return Score.of(lesson, name, tests, grades);
  }

  private List<Grade> none(String why) {
    return tests.stream().map(test -> Grade.notRun(test.id(), why)).toList();
  }

  /**
   * @param warnings receives what the student should know about the files
   */
  private List<Grade> run(Submission submission, List<String> warnings)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + limits.total().toNanos();
    List<Grade> grades;
    try (ZooJvm jvm = jvm(sandbox, limits, settings(submission.exercises()))) {
      if (strict) {
        List<Outcome> checked =
            jvm.run(Map.of(), List.of(SubmittedParts.CHECK), TO_COMPILE, deadline);
        if (!checked.isEmpty()) {
          requireVerdict(checked.get(0));
        }
        if (checked.isEmpty() || checked.get(0).colour() != Colour.GREEN) {
          requireControl(List.of(SubmittedParts.CHECK), TO_COMPILE, deadline);
          return none(
              checked.isEmpty() ? "the submission exceeded its time limit" : checked.get(0).why());
        }
        warnings.addAll(checked.get(0).why().lines().toList());
      }
      grades = run(jvm, tests, deadline);
    }
    List<Grade> own =
        FollowUpFailures.removed(
            tests,
            grades,
            (some, replaced) -> {
              List<String> settings = settings(submission.exercises());
              replaced.forEach((key, value) -> settings.add("-D" + key + "=" + value));
              try (ZooJvm jvm = jvm(sandbox, limits, settings)) {
                return run(jvm, some, deadline);
              }
            });
    List<String> failed =
        own.stream().filter(grade -> grade.state() == Grade.State.FAILED).map(Grade::test).toList();
    requireControl(failed, limits.test(), deadline);
    return own;
  }

  private List<Grade> run(ZooJvm jvm, List<GradedTest> some, long deadline)
      throws IOException, InterruptedException {
    List<String> ids = some.stream().map(GradedTest::id).toList();
    List<Grade> grades = new ArrayList<>();
    for (Outcome outcome : jvm.run(Map.of(), ids, limits.test(), deadline)) {
      grades.add(outcome.grade());
    }
    for (String id : ids.subList(grades.size(), ids.size())) {
      grades.add(Grade.notRun(id, "the submission exceeded its time limit"));
    }
    return grades;
  }

  private List<String> settings(Path exercises) {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "-Draft.impl=mine",
                "-Draft.mine=" + lesson.number(),
                "-Draft.exercises=" + exercises.toAbsolutePath()));
    for (String key : SETTINGS) {
      if (System.getProperty(key) != null) {
        settings.add("-D" + key + "=" + System.getProperty(key));
      }
    }
    return settings;
  }
}
