package io.raftlessons.cluster.text;

import java.util.HexFormat;

/**
 * Makes text safe to print. Keys, names and error texts come from users, and may contain characters
 * that control a terminal, end a line, or change the direction of the text.
 *
 * <p>Such a character becomes the escape sequence that JSON has for it. So an escaped JSON document
 * is still valid and has the same values, and escaping a text twice changes nothing.
 */
public final class TerminalText {
  private static final char ZERO_WIDTH_NON_JOINER = 0x200c;
  private static final char ZERO_WIDTH_JOINER = 0x200d;

  private TerminalText() {}

  /** Returns the text as one line: line breaks and tabs are escaped, too. */
  public static String line(String text) {
    return lines(text.replace("\r", "\\r").replace("\n", "\\n").replace("\t", "\\t"));
  }

  /** Returns the text with its line breaks and tabs, and with all other controls escaped. */
  public static String lines(String text) {
    StringBuilder safe = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == '\n' || next == '\t' || text.startsWith("\r\n", i) || !isControl(next)) {
        safe.append(next);
      } else {
        safe.append("\\u").append(HexFormat.of().toHexDigits(next));
      }
    }
    return safe.toString();
  }

  private static boolean isControl(char character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
      // Emoji and several scripts need the two joiners.
      case Character.FORMAT -> character != ZERO_WIDTH_JOINER && character != ZERO_WIDTH_NON_JOINER;
      default -> false;
    };
  }
}
