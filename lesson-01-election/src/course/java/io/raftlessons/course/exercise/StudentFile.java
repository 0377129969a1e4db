package io.raftlessons.course.exercise;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the places in a student's file where code can be added.
 *
 * @param text the whole file
 * @param importsEnd the position after the last import, or after the package
 * @param classEnd the position of the brace that ends the class
 * @param methods the names of the methods that the class declares
 */
record StudentFile(String text, int importsEnd, int classEnd, Set<String> methods) {
  /**
   * Parses a file.
   *
   * @throws UsageException if the file does not contain the class, or not its package
   */
  static StudentFile parse(StudentPart part, String text) {
    String inPackage = part.type().replaceFirst("\\.\\w+$", "");
    JavaTokens tokens = new JavaTokens(text);
    String declared = "";
    int importsEnd = 0;
    int depth = 0;
    for (String token = tokens.next(); !token.isEmpty(); token = tokens.next()) {
      depth += token.equals("{") ? 1 : token.equals("}") ? -1 : 0;
      if (token.equals("package") || token.equals("import")) {
        String name = String.join("", tokens.until(";"));
        declared = token.equals("package") ? name : declared;
        importsEnd = tokens.position();
      } else if (depth == 0
          && token.equals("class")
          && tokens.next().equals(part.name())
          && declared.equals(inPackage)) {
        tokens.until("{");
        Set<String> methods = methods(tokens);
        int classEnd = text.lastIndexOf('}', tokens.position() - 1);
        return new StudentFile(
            text, importsEnd, classEnd < importsEnd ? text.length() : classEnd, methods);
      }
    }
    throw new UsageException(
        "%s.java must begin with 'package %s;' and contain the class %s"
            .formatted(part.name(), inPackage, part.name()));
  }

  /** Reads the body of a class up to its closing brace, and returns the names of its methods. */
  private static Set<String> methods(JavaTokens tokens) {
    Set<String> methods = new TreeSet<>();
    int braces = 0;
    int parentheses = 0;
    boolean inInitializer = false;
    String before = "";
    for (String token = tokens.next(); !token.isEmpty(); token = tokens.next()) {
      if (braces == 0 && parentheses == 0) {
        inInitializer = token.equals("=") || (inInitializer && !token.equals(";"));
        if (token.equals("(") && !inInitializer) {
          methods.add(before);
        }
      }
      braces += token.equals("{") ? 1 : token.equals("}") ? -1 : 0;
      if (braces < 0) {
        break;
      } else if (braces == 0) { // a mistake in a method must not hide the next method
        parentheses += token.equals("(") ? 1 : token.equals(")") ? -1 : 0;
      }
      before = before.equals("@") ? before + token : token;
    }
    return methods;
  }

  /**
   * Returns the file with more code, in lines that end like those of the file.
   *
   * @param imports import lines, of which the file may already contain some
   * @param members lines that are added at the end of the class
   */
  String with(Set<String> imports, List<String> members) {
    String lineEnd = TextFile.lineEnd(text);
    StringBuilder missing = new StringBuilder();
    imports.stream()
        .filter(line -> !text.contains(line))
        .forEach(line -> missing.append(lineEnd).append(line));
    boolean first = text.substring(0, importsEnd).stripTrailing().matches("(?s).*package [^;]*;");
    return text.substring(0, importsEnd)
        + (first && missing.length() > 0 ? lineEnd : "")
        + missing
        + text.substring(importsEnd, classEnd)
        + lineEnd
        + String.join(lineEnd, members)
        + lineEnd
        + text.substring(classEnd);
  }
}
