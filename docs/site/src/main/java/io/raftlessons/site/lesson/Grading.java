package io.raftlessons.site.lesson;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.grading.GradeLesson;
import io.raftlessons.course.grading.GradeReport;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.StudentPrints;
import io.raftlessons.course.story.StoryReport;
import io.raftlessons.course.story.StorySearch;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One command line of {@code ./lab} that grades, and the search for its story. */
final class Grading {
  /**
   * The time limit of the search for a story. In this time, a browser makes about as many random
   * walks as {@code ./lab} makes in 2 seconds.
   */
  private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(6);

  private interface Work<T> {
    T run(GradeProgress progress) throws IOException;
  }

  /** The system properties that the arguments set. */
  private final Map<String, String> settings = new LinkedHashMap<>();

  private final GradeJson json;

  /**
   * Whether a test has failed, and none had an endless loop. The search for a story would run into
   * that loop again.
   */
  private boolean needsStory;

  /**
   * Reads a command line.
   *
   * @param arguments an exercise, names of tests, and options with {@code -D}; all are optional
   */
  Grading(String arguments, GradeJson json) {
    this.json = json;
    List<String> words = new ArrayList<>();
    for (String word : arguments.strip().split("\\s+")) {
      if (word.matches("-D[^=]+=.*")) {
        int equals = word.indexOf('=');
        settings.put(word.substring("-D".length(), equals), word.substring(equals + 1));
      } else if (!word.isEmpty()) {
        words.add(word);
      }
    }
    if (!words.isEmpty() && Character.isDigit(words.get(0).charAt(0))) {
      settings.put("ex", words.remove(0));
    }
    settings.put("test", String.join(",", words));
  }

  /** Runs the tests, and returns the result for the page. */
  Map<String, Object> grade() {
    try {
      return run("preparing the tests", this::grade);
    } catch (IllegalArgumentException wrongArgument) {
      return json.refused(String.valueOf(wrongArgument.getMessage()));
    }
  }

  private Map<String, Object> grade(GradeProgress progress) throws IOException {
    GradeReport report =
        GradeLesson.report(
            new GradeLesson.Listener() {
              @Override
              public void planned(List<GradedTest> tests) {
                progress.planned(tests);
              }

              @Override
              public void firstVerdict(GradeReport first) {
                progress.firstVerdict(json.withoutPages(first));
              }
            });
    needsStory =
        !report.red().isEmpty()
            && report.red().stream()
                .noneMatch(red -> red.grade().why().contains(TestTimeLimit.GIVEN_UP));
    Map<String, Object> result = json.withPages(report);
    String exercise = settings.get("ex");
    if (exercise != null && report.rows().isEmpty() && !report.passed()) {
      result.put("notStarted", exercise);
    }
    return result;
  }

  /** Returns a story about the student's servers; empty if the search finds none. */
  Optional<Map<String, Object>> story() {
    return needsStory && StoryReport.hasStories(Lesson.current())
        ? run("searching for a story", progress -> search())
        : Optional.empty();
  }

  private static Optional<Map<String, Object>> search() throws IOException {
    Lesson lesson = Lesson.current();
    long began = System.nanoTime();
    List<String> script;
    try {
      script = StorySearch.script(lesson.name(), walks -> System.nanoTime() - began < SEARCH_NANOS);
      StudentServers.requireNotStopped();
    } catch (RuntimeException | Error failure) {
      String line =
          StudentServers.stop().isPresent() ? StoryReport.ENDLESS : StoryReport.FAILED + failure;
      return Optional.of(Map.of("lines", List.of(line)));
    }
    if (script.isEmpty()) {
      return Optional.empty();
    }
    List<String> report = StoryReport.saved(lesson, script);
    Map<String, Object> story = new LinkedHashMap<>();
    story.put("report", report);
    story.put(
        "lines",
        report.stream().filter(line -> !line.isEmpty() && !line.contains("./lab play")).toList());
    StudentPlay.start(String.join("\n", script)).ifPresent(play -> story.put("play", play));
    return Optional.of(story);
  }

  /** Runs a task with the system properties of the arguments, and discards the student's output. */
  private <T> T run(String title, Work<T> work) {
    StudentPrints prints = new StudentPrints();
    StudentServers.restart();
    try {
      return StudentImplementation.with(
          settings,
          () -> {
            try {
              return work.run(GradeProgress.begin(title));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } finally {
      GradeProgress.end();
      FailedAssertions.clear();
      prints.end();
    }
  }
}
