package io.raftlessons.course.steps;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A field, a method, a constructor or a nested type in one of our solutions. A student's editor may
 * have reformatted the source, so only braces and semicolons delimit the members.
 *
 * @param start the position of the member's first line, which may be a comment or an annotation
 * @param body the position of the brace that opens the body, or of a field's semicolon
 * @param end the position after the member's last line
 */
record Member(String name, int start, int body, int end) {
  /** Matches a literal, a comment or the name of an annotation with its arguments. */
  private static final Pattern NO_STRUCTURE =
      Pattern.compile(
          "\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'|//.*|(?s:/\\*.*?\\*/)"
              + "|@\\w+(?:\\s*\\([^)]*\\))?");

  private static final Pattern NAME =
      Pattern.compile("(\\w+)\\s*(?:[(;={]|\\b(?:implements|extends)\\b)");
  private static final Pattern REST_OF_LINE = Pattern.compile("(?: *(?://.*)?\n)?");
  private static final Pattern EMPTY_LINES = Pattern.compile("\n*");

  /** Returns the members of all top-level types in a text. */
  static List<Member> allIn(String text) {
    String code = NO_STRUCTURE.matcher(text).replaceAll(part -> " ".repeat(part.group().length()));
    List<Member> members = new ArrayList<>();
    int depth = 0;
    int start = 0;
    int body = 0;
    for (int i = 0; i < code.length(); i++) {
      char symbol = code.charAt(i);
      if (depth == 1 && (symbol == '{' || symbol == ';')) {
        body = i;
      }
      if (symbol == '{') {
        depth++;
      } else if (symbol == '}') {
        depth--;
      }
      if (depth == 1 && "{};".indexOf(symbol) >= 0) {
        int end = after(REST_OF_LINE, text, i + 1);
        Matcher name = NAME.matcher(code).region(start, i + 1);
        if (symbol != '{' && name.find()) {
          members.add(new Member(name.group(1), after(EMPTY_LINES, text, start), body, end));
        }
        start = end;
      }
    }
    return members;
  }

  private static int after(Pattern skipped, String text, int position) {
    Matcher match = skipped.matcher(text).region(position, text.length());
    return match.lookingAt() ? match.end() : position;
  }
}
