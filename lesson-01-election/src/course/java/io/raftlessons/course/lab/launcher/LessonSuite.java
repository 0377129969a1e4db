package io.raftlessons.course.lab.launcher;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs {@code ./lab test}: the tests that {@code ./mvnw verify} runs in one lesson. */
public final class LessonSuite {
  /** The tag of the test that runs a student's own tests for Maven. */
  public static final String OWN_TESTS_TAG = "own-tests";

  /** The sentences that follow a run of our tests. */
  public static final String WHOSE_CODE =
      "These tests ran on our code. ./lab raft checks your Raft, and ./lab your exercises.";

  private static final Pattern TOTALS =
      Pattern.compile("Tests run: (\\d+), Failures: (\\d+), Errors: (\\d+), Skipped: (\\d+)$");
  private static final int MAX_ERRORS = 25;

  private final Path lesson;
  private final StudentSources sources;
  private final PrintStream out;

  LessonSuite(Path lesson, List<Path> classPath, PrintStream out) {
    this.lesson = lesson;
    sources = new StudentSources(lesson, classPath.stream().map(Path::toString).toList());
    this.out = out;
  }

  /** Runs the tests with some options such as {@code -Dsim.seed=42}, and returns the exit code. */
  int run(List<String> options) throws IOException, InterruptedException {
    out.println("Testing " + lesson.getFileName() + " with Maven. Each dot is a test class.");
    List<String> arguments = new ArrayList<>(options);
    arguments.add("-Draft.selected=" + lesson.getFileName());
    arguments.add("-DexcludedGroups=" + OWN_TESTS_TAG);
    arguments.add("test");
    Maven maven = new Maven(lesson);
    List<String> output = new ArrayList<>();
    boolean passed = report(maven.run(arguments, output), output, options);
    if (!passed) {
      out.println("The run has failed. Maven's complete output is in " + maven.log());
    }
    return passed ? 0 : 1;
  }

  /** Prints the result of Maven's run, and returns whether tests have run and none has failed. */
  boolean report(boolean succeeded, List<String> output, List<String> options) throws IOException {
    out.println();
    if (!succeeded) {
      output.stream()
          .filter(line -> line.startsWith("[ERROR]"))
          .takeWhile(line -> !line.contains("There are test failures"))
          .limit(MAX_ERRORS)
          .forEach(out::println);
      if (File.separatorChar == '\\') {
        out.println("Some of our tests need WSL2. See Windows in docs/learn/setup.md.");
      }
    }
    int all = 0;
    int failed = 0;
    int skipped = 0;
    for (String line : output) {
      Matcher totals = TOTALS.matcher(line);
      if (totals.find()) {
        all += Integer.parseInt(totals.group(1));
        failed += Integer.parseInt(totals.group(2)) + Integer.parseInt(totals.group(3));
        skipped += Integer.parseInt(totals.group(4));
      }
    }
    if (all > 0 && !options.contains("-Draft.impl=mine")) {
      out.println(WHOSE_CODE);
    }
    List<Path> own = sources.tests();
    if (!own.isEmpty()) {
      out.println(notRun(own));
    }
    out.println(count(all - failed - skipped, failed, skipped));
    return succeeded && failed == 0 && all > 0;
  }

  /** Returns the sentences about a student's tests that a command has left out. */
  public static String notRun(List<Path> tests) {
    List<String> names = tests.stream().map(StudentSources::className).distinct().toList();
    return "These tests of yours have not run. To run them: ./lab test " + String.join(" ", names);
  }

  /** Returns the line that ends a run of tests. */
  public static String count(int passed, int failed, int skipped) {
    return "Tests: " + passed + " passed, " + failed + " failed, " + skipped + " skipped.";
  }
}
