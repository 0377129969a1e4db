package io.raftlessons.kvstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns any text into letters and digits, so that a store may use all other characters as
 * separators. A plain word stays as it is. Any other text becomes a marker, its UTF-8 in
 * hexadecimal, and "z": "a b" is stored as "Zq7utf8x612062z".
 */
final class Escaping {
  /** An arbitrary word, too unusual to occur in data that was written without this class. */
  private static final String MARKER = "Zq7utf8x";

  private static final Pattern ESCAPED = Pattern.compile(MARKER + "((?:[0-9a-f]{2})++)z");
  private static final Pattern PLAIN = Pattern.compile("[a-zA-Z0-9]*");
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private Escaping() {}

  static String escapeKey(String key) {
    return isPlain(key) && !key.startsWith(MARKER) ? key : escape(key);
  }

  /** Also escapes a value with the marker's first letter, or two appends could form a marker. */
  static String escapeValue(String value) {
    return isPlain(value) && !value.contains("Z") ? value : escape(value);
  }

  /** Returns the text of a value, which appends may have joined from plain and escaped parts. */
  static String unescapeValue(String stored) {
    return ESCAPED
        .matcher(stored)
        .replaceAll(part -> Matcher.quoteReplacement(fromHex(part.group(1))));
  }

  /** Unescapes all keys and values in a store's text, for one line in a terminal. */
  static String display(String stored) {
    return CONTROL
        .matcher(unescapeValue(stored))
        .replaceAll(control -> URLEncoder.encode(control.group(), UTF_8));
  }

  private static boolean isPlain(String text) {
    return PLAIN.matcher(text).matches();
  }

  private static String escape(String text) {
    return MARKER + HexFormat.of().formatHex(text.getBytes(UTF_8)) + "z";
  }

  private static String fromHex(String digits) {
    return new String(HexFormat.of().parseHex(digits), UTF_8);
  }
}
