package io.raftlessons.course.grading;

import io.raftlessons.course.Json;
import io.raftlessons.course.Section;
import io.raftlessons.course.grading.Score.Line;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes a score to files: {@code score.txt}, {@code score.json}, {@code results.json} for
 * Gradescope, and {@code score.html}.
 */
public final class ScoreFiles {
  private ScoreFiles() {}

  static final String TEXT = "score.txt";
  private static final String RESULTS = "results.json";

  /**
   * Writes all files.
   *
   * @param text the score as the console shows it
   */
  public static void write(Path directory, Score score, List<String> text) throws IOException {
    write(directory, score, text, Map.of());
  }

  /** Writes all files, with further fields in both JSON files. */
  public static void write(Path directory, Score score, List<String> text, Map<String, Object> more)
      throws IOException {
    Files.createDirectories(directory);
    writeText(directory, text);
    writeJson(directory.resolve("score.json"), internal(score), more);
    writeJson(directory.resolve(RESULTS), gradescope(score, text), more);
    Files.writeString(directory.resolve("score.html"), new ScorePage(score).html());
  }

  /** Replaces the page of the tests by a page with a text, whose first line is the heading. */
  public static void writePage(Path directory, List<String> text) throws IOException {
    Files.writeString(directory.resolve("score.html"), ScorePage.ofText(text));
  }

  /** Replaces the results for Gradescope. */
  public static void writeResults(Path directory, Map<String, Object> json) throws IOException {
    writeJson(directory.resolve(RESULTS), json, Map.of());
  }

  private static void writeJson(Path file, Map<String, Object> json, Map<String, Object> more)
      throws IOException {
    json.putAll(more);
    Files.writeString(file, Json.readable(json) + "\n");
  }

  /**
   * Writes only the console's text, after a run without a score. The other files keep the last
   * score.
   */
  static void writeText(Path directory, List<String> text) throws IOException {
    Files.write(directory.resolve(TEXT), text);
  }

  private static Map<String, Object> internal(Score score) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("lesson", score.lesson().name());
    json.put("of", score.whose());
    json.put("points", score.points());
    json.put("max", score.max());
    json.put("complete", score.complete());
    Map<String, Object> sections = new LinkedHashMap<>();
    for (Section section : Section.values()) {
      sections.put(section.inWords(), score.points(section));
    }
    json.put("sections", sections);
    List<Object> tests = new ArrayList<>();
    for (Line line : score.lines()) {
      Map<String, Object> test = new LinkedHashMap<>();
      test.put("test", line.test().id());
      test.put("exercises", line.test().exercises());
      test.put("section", line.test().section().inWords());
      test.put("rules", line.test().rules());
      test.put("bugs", line.test().bugs());
      test.put("points", line.points());
      test.put("max", line.test().points());
      test.put("state", line.grade().stateInWords());
      test.put("clean", line.grade().clean());
      test.put("total", line.grade().total());
      test.put("millis", line.grade().millis());
      test.put("why", line.grade().why());
      test.put("trace", line.grade().trace());
      tests.add(test);
    }
    json.put("tests", tests);
    return json;
  }

  /**
   * Returns the results in the format that
   * https://gradescope-autograders.readthedocs.io/en/latest/specs/ describes.
   */
  public static Map<String, Object> gradescope(Score score, List<String> text) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("score", score.points());
    json.put("execution_time", (score.millis() + 999) / 1000);
    json.put("output", String.join("\n", text));
    List<Object> tests = new ArrayList<>();
    for (Line line : score.lines()) {
      Map<String, Object> test = new LinkedHashMap<>();
      test.put("name", line.test().exercise() + " " + line.test().id());
      test.put("score", line.points());
      test.put("max_score", line.test().points());
      test.put("output", output(line));
      test.put("visibility", "visible");
      tests.add(test);
    }
    json.put("tests", tests);
    return json;
  }

  private static String output(Line line) {
    return switch (line.grade().state()) {
      case PASSED -> "";
      case FAILED -> line.why();
      case NOT_STARTED -> "exercise " + line.grade().why() + " is not started";
      case NOT_RUN -> line.grade().why();
    };
  }
}
