package io.raftlessons.emptypage.why;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A source file of one of our solutions. Line numbers begin at 1.
 *
 * @param path the path from the root of the repository, with slashes
 */
public record SolutionFile(String path, List<String> lines) {
  private static final Pattern METHOD = Pattern.compile("  (?:public|private) [^=(]*?(\\w+)\\(.*");

  /** Returns the name without the directories, such as {@code PlainRaft.java}. */
  public String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** Returns a line without its indentation and its comment. */
  public String code(int line) {
    return lines.get(line - 1).replaceFirst("(//|/\\*).*", "").strip();
  }

  /** Returns the name of the method or constructor that contains a line, or else "fields". */
  String method(int line) {
    for (int above = line; above > 0; above--) {
      Matcher method = METHOD.matcher(lines.get(above - 1));
      if (method.matches() && !lines.get(above - 1).contains(" record ")) {
        return method.group(1);
      }
    }
    return "fields";
  }

  IntStream numbers() {
    return IntStream.rangeClosed(1, lines.size());
  }
}
