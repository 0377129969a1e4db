package io.raftlessons.site.agreement;

import io.raftlessons.site.lesson.NullFailures;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The result of a grading, without the durations, which depend on the machine.
 *
 * @param report the lines that {@code ./lab} prints
 * @param red each failed test with its message. The report has room for only a few of them
 */
record Verdict(boolean passed, List<String> report, List<String> red) {
  /** Matches a failure that ends with the name of an exception, without a line of the student. */
  private static final Pattern BARE_EXCEPTION =
      Pattern.compile("\\s(IndexOutOfBounds|NoSuchElement)Exception$");

  /**
   * Reads the result of a program's function {@code grade}, or of {@link JvmGrader}.
   *
   * @param withTests whether the result lists failed tests. "Your own Raft" has only its report
   */
  static Verdict parse(String json, boolean withTests) {
    JsonNode result = JsonMapper.shared().readTree(json);
    List<String> report = new ArrayList<>();
    result
        .path("report")
        .forEach(line -> report.add(line.asString().replaceFirst(" +[\\d.]+ s$", "")));
    // Only a clone has the instructor's check of the classes, and the command for a single step.
    report.removeIf(line -> line.startsWith("An instructor's grader would"));
    report.removeIf(line -> line.startsWith("To check only the step after this one"));
    List<String> red = new ArrayList<>();
    if (withTests) {
      for (JsonNode test : result.path("red")) {
        // The page has buttons instead of these commands.
        List<String> why =
            test.path("why").asString().lines().filter(line -> !line.contains("./lab")).toList();
        red.add(test.path("id").asString() + ": " + String.join("\n", why));
      }
    }
    return new Verdict(result.path("passed").asBoolean(), report, red);
  }

  /**
   * Returns whether an exception in the course's code, and not in the student's, has failed a test.
   * The message of such an exception differs between the browser and the JVM.
   */
  boolean failsInCourseCode() {
    return red.stream()
        .anyMatch(
            test -> test.contains(NullFailures.MESSAGE) || BARE_EXCEPTION.matcher(test).find());
  }

  /** Returns the verdict with only the first line of the report and the ids of the red tests. */
  Verdict withoutMessages() {
    List<String> ids = red.stream().map(test -> test.substring(0, test.indexOf(": "))).toList();
    return new Verdict(passed, report.subList(0, 1), ids);
  }

  /** Returns a few words for a table. */
  String summary() {
    String line =
        report.stream()
            .filter(each -> each.startsWith("Your own "))
            .findFirst()
            .orElse(report.isEmpty() ? "" : report.get(0));
    String words =
        line.replaceFirst("Your own \\w+: ", "") + (red.isEmpty() ? "" : " " + red.size() + " red");
    return words.replaceFirst("^Lesson \\d: ", "");
  }
}
