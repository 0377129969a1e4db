package io.raftlessons.course;

import java.util.List;
import java.util.Map;

/**
 * Writes maps, lists, strings, numbers and booleans as JSON. The tests of the lessons have no JSON
 * library. Both methods throw an {@link IllegalArgumentException} for an object of another type.
 */
public final class Json {
  private final StringBuilder out = new StringBuilder();
  private final boolean forPage;

  private Json(Object value, boolean forPage) {
    this.forPage = forPage;
    write(value);
  }

  /** Returns a value as JSON without blanks, which can be embedded in an HTML page. */
  public static String text(Object value) {
    return new Json(value, true).out.toString();
  }

  /** Returns a value as JSON for a file that people read: a list has one element per line. */
  public static String readable(Object value) {
    return new Json(value, false).out.toString();
  }

  private void write(Object value) {
    if (value instanceof Map<?, ?> map) {
      String separator = "";
      out.append('{');
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        out.append(separator);
        string((String) entry.getKey());
        out.append(forPage ? ":" : ": ");
        write(entry.getValue());
        separator = forPage ? "," : ", ";
      }
      out.append('}');
    } else if (value instanceof List<?> list) {
      String separator = "";
      out.append('[');
      for (Object element : list) {
        out.append(separator).append(forPage ? "" : "\n");
        write(element);
        separator = ",";
      }
      out.append(']');
    } else if (value instanceof String text) {
      string(text);
    } else if (value instanceof Number || value instanceof Boolean) {
      out.append(value);
    } else {
      throw new IllegalArgumentException("cannot be written as JSON: " + value);
    }
  }

  private void string(String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (needsEscape(c)) {
        out.append(String.format("\\u%04x", (int) c));
      } else {
        out.append(c);
      }
    }
    out.append('"');
  }

  /**
   * Returns whether a character is written as its number. Half a surrogate pair cannot be encoded
   * in UTF-8. In a page, a tag could end the script element, and some JavaScript engines treat
   * U+2028 and U+2029 as line ends.
   */
  private boolean needsEscape(char c) {
    return c < ' ' || Character.isSurrogate(c) || (forPage && "<>&\u2028\u2029".indexOf(c) >= 0);
  }
}
