package io.raftlessons.docs;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Checks that the messages that pages quote are in the sources. A message is quoted in a code block
 * of the language {@code message}, with {@code …} for each part that varies.
 */
final class Messages {
  /** The end of a string literal, a plus sign, and the start of the next literal. */
  private static final Pattern JOINT = Pattern.compile("\"\\s*\\+\\s*\"");

  /** A part of a message that is filled in at run time: a variable or a placeholder. */
  private static final Pattern VARIES =
      Pattern.compile("\"\\s*\\+[^\";]*\\+\\s*\"|%[-\\d,.]*[a-zA-Z]|\\{}|\\$\\{?\\w+}?");

  private final String sources;

  Messages(Path root) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String script :
        List.of(
            "lesson-05-cluster/cluster",
            "lesson-05-cluster/src/dist/source-tree.sh",
            ".mvn/build.sh",
            "mvnw")) {
      text.append(Files.readString(root.resolve(script)));
    }
    for (Lesson lesson : Lesson.all()) {
      for (Path file : lesson.productFiles()) {
        text.append(Files.readString(file));
      }
    }
    sources = plain(text.toString());
  }

  private static String plain(String source) {
    String joined = JOINT.matcher(source).replaceAll("");
    return VARIES.matcher(joined).replaceAll("…").replace("\\\"", "\"");
  }

  /** Returns a line for each quoted message that is not in the sources. */
  List<String> problems(List<Page> pages) {
    List<String> problems = new ArrayList<>();
    for (Page page : pages) {
      boolean quoted = false;
      for (int i = 0; i < page.lines().size(); i++) {
        String line = page.lines().get(i).strip();
        if (!Page.fenceOf(line).isEmpty()) {
          quoted = line.endsWith("message");
        } else if (quoted && !isInSources(line)) {
          problems.add(page.at(new Page.Line(i + 1, line)) + ": not in the sources: " + line);
        }
      }
    }
    return problems;
  }

  /**
   * Returns whether one place in the sources has the fixed parts of the message, in their order.
   */
  private boolean isInSources(String message) {
    StringBuilder pattern = new StringBuilder();
    for (String part : message.split("\\s*…\\s*")) {
      if (!part.isBlank()) {
        pattern.append(pattern.length() == 0 ? "" : "[^;{}]{0,200}?").append(Pattern.quote(part));
      }
    }
    return pattern.length() > 0 && Pattern.compile(pattern.toString()).matcher(sources).find();
  }
}
