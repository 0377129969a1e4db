package io.raftlessons.course.lab;

import io.raftlessons.course.Bug;
import io.raftlessons.course.CommandFailedException;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.bugs.LessonBugs;
import io.raftlessons.course.bugs.Matrix;
import io.raftlessons.course.bugs.Zoo;
import io.raftlessons.course.bugs.ZooJvm;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.OwnTest;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.grading.GraderWarnings;
import io.raftlessons.course.hunt.Hunt;
import io.raftlessons.course.testrun.Outcome;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs the commands of {@code ./lab} that put a lesson's known bugs into the reference. */
record BugCommands(Lesson lesson, PrintStream out) {
  /**
   * Describes a bug, and runs tests that detect it.
   *
   * @param options the options that {@link BugReport#of} reads
   */
  void bug(String id, List<String> options) throws IOException, InterruptedException {
    BugReport report = BugReport.of(options);
    try (MutantCompiler compiler = new MutantCompiler();
        ZooJvm jvm = new ZooJvm(lesson.directory(), Duration.ofSeconds(120))) {
      for (Bug bug : chosen(id)) {
        report.description(bug).forEach(out::println);
        out.println();
        for (Outcome outcome : jvm.run(compiler.compile(lesson, bug), report.tests(bug))) {
          report.result(outcome).forEach(out::println);
        }
        out.println();
      }
    }
    report.moreCommands(id).forEach(out::println);
  }

  /** Runs the student's tests against all bugs. */
  void hunt() throws IOException, InterruptedException {
    Path exercises = StudentImplementation.root(lesson).toAbsolutePath();
    List<Path> tests = Hunt.tests(exercises);
    for (OwnTest own : OwnTest.in(lesson)) {
      if (own.isAboutExercises() && !tests.contains(own.file().toAbsolutePath())) {
        out.println(
            own.name()
                + " does not count: the hunt runs only files My...Test.java in src/exercise/java");
      }
    }
    if (tests.isEmpty()) {
      out.println(
          lesson.name()
              + ": you have no tests yet. Write files named My...Test.java beside your classes");
      return;
    }
    long start = System.nanoTime();
    try (ZooJvm jvm = new ZooJvm(lesson.directory(), Duration.ofSeconds(10))) {
      Hunt.Result result = new Hunt(lesson, jvm).run(exercises, tests, Duration.ofMinutes(10));
      result.lines().forEach(out::println);
      GraderWarnings.ofTime(Duration.ofNanos(System.nanoTime() - start)).forEach(out::println);
      for (Path test : tests) {
        String type = "." + String.valueOf(test.getFileName()).replace(".java", "#");
        if (result.counted().stream().anyMatch(method -> method.contains(type))) {
          GraderWarnings.ofTest(test, lesson).forEach(out::println);
        }
      }
    }
  }

  /**
   * Runs each bug against the tests that it names. The system property {@code zoo.quick} chooses
   * the quick run of {@link Zoo#run(List, boolean)}.
   *
   * @param id the id of a bug, or "" for all bugs
   * @throws CommandFailedException if a test misses its bug or fails on the reference
   */
  void zoo(String id) throws IOException, InterruptedException {
    requireNone(new Zoo(lesson, out).run(chosen(id), Boolean.getBoolean("zoo.quick")));
  }

  /**
   * Runs each bug that has a file against all graded tests, and in the simulation.
   *
   * @param id the id of a bug, or "" for all bugs
   * @throws CommandFailedException if the tests or the simulation miss a bug
   */
  void matrix(String id) throws IOException, InterruptedException {
    LessonBugs known = LessonBugs.of(lesson).orElseThrow();
    List<Bug> bugs = new ArrayList<>(chosen(id));
    bugs.removeAll(known.generated());
    if (bugs.isEmpty()) {
      out.println("The matrix skips generated bugs. Run ./lab zoo " + id);
    }
    List<String> graded = GradedTests.of(lesson).stream().map(GradedTest::id).toList();
    requireNone(new Matrix(lesson, graded, bug -> known.simulation(bug).getName(), out).run(bugs));
  }

  private static void requireNone(List<String> problems) {
    if (!problems.isEmpty()) {
      throw new CommandFailedException(
          "The check of the known bugs has failed. Correct these tests or the files of these bugs:\n"
              + String.join("\n", problems));
    }
  }

  /**
   * Returns the variants of a bug, or all bugs of this lesson if the id is "".
   *
   * @throws UsageException if this lesson has no such bug
   */
  List<Bug> chosen(String id) throws IOException {
    Lesson owner = owner(id);
    if (!owner.equals(lesson)) {
      throw new UsageException(
          "bug " + id + " belongs to another lesson. Run the command in " + owner.name());
    }
    return bugsOf(lesson).stream().filter(bug -> id.isEmpty() || bug.isNamed(id)).toList();
  }

  /**
   * Returns the lesson that has a bug, preferring this lesson. Returns this lesson for the id "".
   *
   * @throws UsageException if no lesson has such a bug
   */
  Lesson owner(String id) throws IOException {
    // This lesson comes first, because the private bugs of several lessons may have the same id.
    List<Lesson> lessons = new ArrayList<>(List.of(lesson));
    lessons.addAll(Lesson.all());
    List<String> names = new ArrayList<>();
    for (Lesson each : lessons) {
      for (Bug bug : bugsOf(each)) {
        if (id.isEmpty() || bug.isNamed(id)) {
          return each;
        }
        names.add(bug.id());
        names.addAll(bug.also());
      }
    }
    throw UsageException.unknown("bug", id, names, "docs/reference/bug-zoo.md lists the bugs");
  }

  private static List<Bug> bugsOf(Lesson lesson) throws IOException {
    List<Bug> bugs = new ArrayList<>(lesson.bugs());
    LessonBugs.of(lesson).ifPresent(known -> bugs.addAll(known.generated()));
    return bugs;
  }
}
