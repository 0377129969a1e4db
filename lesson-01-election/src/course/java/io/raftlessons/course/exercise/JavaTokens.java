package io.raftlessons.course.exercise;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits Java source into words, literals and single symbols, and skips comments. The source need
 * not compile. This class needs no javac, so it also runs in a browser.
 */
final class JavaTokens {
  private static final String TEXT_BLOCK = "\"\"\"";

  private final String text;
  private int position;

  JavaTokens(String text) {
    this.text = text;
  }

  /** Returns the position after the last token. */
  int position() {
    return position;
  }

  /** Returns the next token, or "" at the end of the text. */
  String next() {
    skipBlanksAndComments();
    int start = position;
    if (start == text.length()) {
      return "";
    }
    char first = text.charAt(position);
    if (text.startsWith(TEXT_BLOCK, position)) {
      skipLiteral(TEXT_BLOCK);
    } else if (first == '"' || first == '\'') {
      skipLiteral(String.valueOf(first));
    } else if (isInWord()) {
      while (isInWord()) {
        position++;
      }
    } else {
      position++;
    }
    return text.substring(start, position);
  }

  /** Returns the tokens before the next occurrence of a token, and skips that occurrence too. */
  List<String> until(String end) {
    List<String> tokens = new ArrayList<>();
    for (String token = next(); !token.isEmpty() && !token.equals(end); token = next()) {
      tokens.add(token);
    }
    return tokens;
  }

  private boolean isInWord() {
    return position < text.length() && Character.isJavaIdentifierPart(text.charAt(position));
  }

  private boolean isAtLineEnd() {
    return position == text.length() || "\r\n".indexOf(text.charAt(position)) >= 0;
  }

  private void skipBlanksAndComments() {
    while (position < text.length()) {
      if (text.startsWith("//", position)) {
        while (!isAtLineEnd()) {
          position++;
        }
      } else if (text.startsWith("/*", position)) {
        int end = text.indexOf("*/", position + 2);
        position = end < 0 ? text.length() : end + 2;
      } else if (Character.isWhitespace(text.charAt(position))) {
        position++;
      } else {
        return;
      }
    }
  }

  /** Skips a literal. Without its closing quote, a string or a character ends with its line. */
  private void skipLiteral(String quote) {
    position += quote.length();
    while (position < text.length() && (quote.equals(TEXT_BLOCK) || !isAtLineEnd())) {
      if (text.startsWith(quote, position)) {
        position += quote.length();
        return;
      }
      position = Math.min(text.length(), position + (text.charAt(position) == '\\' ? 2 : 1));
    }
  }
}
