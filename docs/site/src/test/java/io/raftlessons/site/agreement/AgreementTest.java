package io.raftlessons.site.agreement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.raftlessons.browser.Chromium;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.lab.RaftLesson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Grades the same submissions with the built programs in Chromium and on a JVM, and prints the
 * verdicts side by side.
 *
 * <p>{@code -Dsite.programs=lesson-1,raft} selects programs. {@code -Dagreement.all=true} replaces
 * the quick sample by all submissions with all tests. {@code -Dagreement.only=REGEX} selects
 * submissions by their names.
 */
class AgreementTest {
  private static final String EMPTY_PAGE = "raft";
  private static final List<String> PROGRAMS =
      List.of("lesson-1", EMPTY_PAGE, "lesson-2", "lesson-3", "lesson-4");
  private static final String ROW = "%-40s %-6s %-32s %-32s %6s  %s%n";

  @AutoClose private static Chromium chromium;

  @BeforeAll
  static void startBrowser() {
    chromium = Chromium.start();
  }

  static Stream<String> programs() {
    String chosen = System.getProperty("site.programs", String.join(",", PROGRAMS));
    // The compiler takes part in every comparison.
    List<String> names =
        Stream.of(chosen.strip().split("\\s*,\\s*"))
            .filter(name -> !name.equals("compiler"))
            .toList();
    for (String name : names) {
      if (!PROGRAMS.contains(name)) {
        throw UsageException.unknown("program", name, PROGRAMS);
      }
    }
    return names.stream();
  }

  static Stream<Arguments> programsWithTheirLessons() {
    return programs().flatMap(AgreementTest::lessonsOf);
  }

  private static Stream<Arguments> lessonsOf(String program) {
    return program.equals(EMPTY_PAGE)
        ? Stream.of(RaftLesson.values()).map(each -> Arguments.of(program, each.number(), each))
        : Stream.of(Arguments.of(program, program.substring("lesson-".length()), null));
  }

  /** The chapter is null for the exercises of a lesson. */
  @ParameterizedTest
  @MethodSource("programsWithTheirLessons")
  void browserAndJvmGiveTheSameVerdicts(
      String program, int number, @Nullable RaftLesson chapter, @TempDir Path directory)
      throws IOException, InterruptedException {
    boolean emptyPage = chapter != null;
    Lesson lesson = Lesson.all().get(number - 1);
    Submissions choice = new Submissions(Boolean.getBoolean("agreement.all"));
    List<Submission> submissions =
        (chapter != null ? choice.ofEmptyPage(chapter) : choice.ofLesson(lesson))
            .stream()
                .filter(each -> each.name().matches(System.getProperty("agreement.only", ".*")))
                .toList();
    if (System.getProperty("agreement.only") != null) {
      assumeFalse(submissions.isEmpty(), "agreement.only selects no submission of this lesson");
    }
    assertThat(submissions).as("the selected submissions").isNotEmpty();
    SoftAssertions softly = new SoftAssertions();
    try (JvmGrader jvm = new JvmGrader(program, lesson, submissions, directory)) {
      List<Timed> results =
          gradeInBrowser(program, chapter != null && chapter.hasRaft(), submissions);
      System.out.printf(
          ROW, program + " in lesson " + number, "grades", "JVM", "Chromium", "time", "reports");
      for (int i = 0; i < submissions.size(); i++) {
        Submission submission = submissions.get(i);
        Verdict expected = Verdict.parse(jvm.result(i), !emptyPage);
        Verdict actual = Verdict.parse(results.get(i).json(), !emptyPage);
        print(submission, expected, actual, results.get(i).nanos());
        if (actual.failsInCourseCode()) {
          compare(softly, submission, expected.withoutMessages(), actual.withoutMessages());
        } else {
          compare(softly, submission, expected, actual);
        }
      }
    }
    softly.assertAll();
  }

  private record Timed(String json, long nanos) {}

  private static List<Timed> gradeInBrowser(
      String program, boolean hasAssistant, List<Submission> submissions) throws IOException {
    List<Timed> results = new ArrayList<>();
    try (BrowserGrader browser = new BrowserGrader(chromium, program, hasAssistant)) {
      for (Submission submission : submissions) {
        System.out.printf(
            Locale.ROOT,
            "%s: %s (%d of %d)%n",
            program,
            submission.name(),
            results.size() + 1,
            submissions.size());
        long began = System.nanoTime();
        String json = browser.grade(submission);
        results.add(new Timed(json, System.nanoTime() - began));
      }
    }
    return results;
  }

  private static void print(Submission submission, Verdict jvm, Verdict browser, long nanos) {
    String graded = submission.arguments().replaceAll(" ?-D\\S+", "");
    System.out.printf(
        ROW,
        submission.name(),
        graded.isEmpty() ? "all" : graded,
        jvm.summary(),
        browser.summary(),
        String.format(Locale.ROOT, "%.1f s", nanos / 1e9),
        jvm.equals(browser) ? "equal" : browser.failsInCourseCode() ? "other words" : "DIFFERENT");
  }

  private static void compare(
      SoftAssertions softly, Submission submission, Verdict jvm, Verdict browser) {
    String name = submission.name();
    if (submission.right()) {
      softly.assertThat(jvm.passed()).as("%s passes on the JVM: %s", name, jvm.report()).isTrue();
    }
    softly.assertThat(browser.passed()).as("%s passes", name).isEqualTo(jvm.passed());
    softly
        .assertThat(String.join("\n", browser.report()))
        .as("the report on %s", name)
        .isEqualTo(String.join("\n", jvm.report()));
    softly
        .assertThat(String.join("\n", browser.red()))
        .as("the red tests of %s", name)
        .isEqualTo(String.join("\n", jvm.red()));
  }
}
