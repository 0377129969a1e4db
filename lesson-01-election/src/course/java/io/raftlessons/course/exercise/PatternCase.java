package io.raftlessons.course.exercise;

import java.util.Optional;

/**
 * A case of a switch that has a pattern, such as {@code case RequestVote request}. A compiler for
 * Java 17 reports such a case with errors that do not say what to write instead. This class needs
 * no javac, so it also runs in a browser.
 *
 * @param line the number of the line, from 1
 * @param from the offset of the word {@code case}
 * @param to the offset after the type of the pattern
 * @param type the type of the pattern, as the source names it
 */
public record PatternCase(int line, int from, int to, String type) {
  private static final String CASE = "case";

  /** Returns the first such case of a source file, which need not compile. */
  public static Optional<PatternCase> firstIn(String text) {
    JavaTokens tokens = new JavaTokens(text);
    for (String token = tokens.next(); !token.isEmpty(); token = tokens.next()) {
      if (!token.equals(CASE)) {
        continue;
      }
      int from = tokens.position() - CASE.length();
      String type = tokens.next();
      type = type.equals("final") ? tokens.next() : type;
      int to = tokens.position();
      String next = tokens.next();
      while (next.equals(".")) {
        type += "." + tokens.next();
        to = tokens.position();
        next = tokens.next();
      }
      // A name on a later line is a statement after a constant whose colon is missing.
      boolean sameLine = text.lastIndexOf('\n', tokens.position() - 1) < to;
      if (isName(type) && sameLine && (next.equals("(") || isVariable(next, tokens))) {
        int line = (int) text.substring(0, to).lines().count();
        return Optional.of(new PatternCase(line, from, to, type));
      }
    }
    return Optional.empty();
  }

  /** Returns whether a token is a name that an arrow, a colon or a guard follows. */
  private static boolean isVariable(String token, JavaTokens rest) {
    return isName(token) && rest.next().matches("[-:&]|when");
  }

  private static boolean isName(String token) {
    return !token.isEmpty() && Character.isJavaIdentifierStart(token.charAt(0));
  }

  /** Returns the error for the student. */
  public String message() {
    return "Java 17 has no patterns in switch; use instanceof: if (value instanceof "
        + type
        + " name) { ... } else if ...";
  }
}
