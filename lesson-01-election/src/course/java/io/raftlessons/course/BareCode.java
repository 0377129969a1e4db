package io.raftlessons.course;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Java code without its comments and white space.
 *
 * @param source the original text
 * @param positions the position in the original text of each character of {@code text}
 */
record BareCode(String source, String text, List<Integer> positions) {
  /**
   * Matches a comment, or else code as group 1. A literal is matched as a whole, because it may
   * contain "//". An excerpt may begin or end within a block comment.
   */
  private static final Pattern PIECE =
      Pattern.compile(
          "(?s)\\A[^/\"]*?\\*/|//[^\n]*|/\\*.*?(?:\\*/|\\z)"
              + "|(\"\"\".*?\"\"\"|\"(?:\\\\.|[^\"\\\\\n])*+\"|'\\\\?.'|\\S)");

  static BareCode of(String source) {
    StringBuilder text = new StringBuilder();
    List<Integer> positions = new ArrayList<>();
    for (Matcher piece = PIECE.matcher(source); piece.find(); ) {
      for (int at = piece.start(1); at < piece.end(1); at++) {
        if (!Character.isWhitespace(source.charAt(at))) {
          text.append(source.charAt(at));
          positions.add(at);
        }
      }
    }
    return new BareCode(source, text.toString(), positions);
  }

  /** Returns the position in the original text at which the character at an index begins. */
  int start(int index) {
    return positions.get(index);
  }

  /** Returns the position in the original text that follows the first {@code length} characters. */
  int end(int length) {
    return positions.get(length - 1) + 1;
  }

  /** Returns the original text of a range of {@code text}, with the rest of its last line. */
  String lines(int from, int to) {
    int lineEnd = source.indexOf('\n', end(to));
    return source.substring(start(from), lineEnd < 0 ? source.length() : lineEnd);
  }

  /** Returns the words in the comments of an excerpt, in lower case. */
  static Set<String> commentWords(String source) {
    return PIECE
        .matcher(source)
        .results()
        .filter(piece -> piece.group(1) == null)
        .flatMap(comment -> Stream.of(comment.group().toLowerCase(Locale.ROOT).split("\\W+")))
        .filter(word -> !word.isEmpty())
        .collect(Collectors.toSet());
  }

  /** Returns an excerpt without the comments and the white space at both ends. */
  static String trim(String source) {
    BareCode code = of(source);
    return code.text.isEmpty() ? "" : source.substring(code.start(0), code.end(code.text.length()));
  }
}
