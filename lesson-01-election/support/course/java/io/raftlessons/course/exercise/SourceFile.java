package io.raftlessons.course.exercise;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Java file of a student. The file need not compile.
 *
 * @param path the place of the file, with slashes or backslashes
 */
public record SourceFile(String path, String text) {
  /**
   * Matches the name of a Java file. Moodle and Canvas may add the student's name before the name
   * of the file, and a number after it to distinguish two uploads, as in {@code
   * doejane_12_34_MyElection-1.java}.
   */
  private static final Pattern JAVA =
      Pattern.compile("(?:.+_(?:\\d+|file)_)?(\\w+?)(?:[- ]\\(?\\d+\\)?)?\\.java");

  private static final Set<String> TYPE_KEYWORDS = Set.of("class", "interface", "enum", "record");

  /** Returns the name of a Java file without any additions; empty for other files. */
  public static Optional<String> nameOf(String path) {
    Matcher java = JAVA.matcher(path.replaceAll(".*[/\\\\]", ""));
    return java.matches() ? Optional.of(java.group(1) + ".java") : Optional.empty();
  }

  /** Returns the name of this file without the additions of Moodle, Canvas and browsers. */
  public String name() {
    return nameOf(path).orElseThrow();
  }

  /** Returns the package that this file declares, or "" if it declares none. */
  public String packageName() {
    JavaTokens tokens = new JavaTokens(text);
    return tokens.next().equals("package") ? String.join("", tokens.until(";")) : "";
  }

  /** Returns the directory with slashes, of which the last one ends it; "" at the top level. */
  String directory() {
    String slashes = path.replace('\\', '/');
    return slashes.substring(0, slashes.lastIndexOf('/') + 1);
  }

  boolean hasPlainName() {
    return path.substring(directory().length()).equals(name());
  }

  /** Returns all tokens outside of comments. */
  Set<String> tokens() {
    return new HashSet<>(new JavaTokens(text).until(""));
  }

  /** Returns the simple names of the types that are not nested in another type. */
  Set<String> topLevelTypes() {
    Set<String> types = new HashSet<>();
    int depth = 0;
    String previous = "";
    for (String token : new JavaTokens(text).until("")) {
      if (token.equals("{")) {
        depth++;
      } else if (token.equals("}")) {
        depth--;
      } else if (depth == 0 && TYPE_KEYWORDS.contains(previous)) {
        types.add(token);
      }
      previous = token;
    }
    return types;
  }
}
