package io.raftlessons.emptypage.why;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A source file of one of our solutions. Line numbers begin at 1.
 *
 * @param path the path from the root of the repository, with slashes
 */
public record SolutionFile(String path, List<String> lines) {
  /** Returns the name without the directories, such as {@code PlainRaft.java}. */
  public String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** Returns a line without its indentation and its comment. */
  public String code(int line) {
    return lines.get(line - 1).replaceFirst("(//|/\\*).*", "").strip();
  }

  /** Returns the name of the method or constructor that contains a line, or else "fields". */
  public String method(int line) {
    return methods().get(line - 1);
  }

  /** Returns the numbers of the lines of all methods with a name. */
  public IntStream linesOf(String method) {
    List<String> methods = methods();
    return IntStream.rangeClosed(1, lines.size())
        .filter(line -> methods.get(line - 1).equals(method));
  }

  /** Returns the numbers of the lines with code in the bodies of methods and constructors. */
  List<Integer> linesInMethods() {
    List<String> methods = methods();
    return IntStream.rangeClosed(1, lines.size())
        .filter(line -> lines.get(line - 1).startsWith("    "))
        .filter(line -> !methods.get(line - 1).equals("fields"))
        .filter(line -> !code(line).matches("\\W*(else \\{)?"))
        .boxed()
        .toList();
  }

  private List<String> methods() {
    List<String> methods = new ArrayList<>();
    String current = "fields";
    for (String line : lines) {
      boolean isNestedConstructor = line.matches("    [A-Z]\\w*\\(.*");
      boolean opensBody = line.matches(".*\\)( throws \\w+)? \\{");
      if ((line.startsWith("  p") || isNestedConstructor) && opensBody) {
        String head = line.substring(0, line.indexOf('('));
        current = head.substring(head.lastIndexOf(' ') + 1);
      }
      methods.add(current);
    }
    return methods;
  }
}
