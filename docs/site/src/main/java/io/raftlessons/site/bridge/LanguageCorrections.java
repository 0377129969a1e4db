package io.raftlessons.site.bridge;

import io.raftlessons.site.bridge.Corrections.Before;
import io.raftlessons.site.bridge.Corrections.Replaces;
import io.raftlessons.site.interpreter.Arithmetic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@link Corrections} for enums, numbers, strings and optional values. */
final class LanguageCorrections {
  private static final int MAX_PATTERNS = 100;

  /** The recent patterns of {@code split} and {@code matches}, by their regular expressions. */
  private static final Map<String, Pattern> PATTERNS = new HashMap<>();

  private LanguageCorrections() {}

  @Replaces(Enum.class)
  @SuppressWarnings("EnumOrdinal")
  static int compareTo(Enum<?> constant, Enum<?> other) {
    return constant.ordinal() - other.ordinal();
  }

  @Replaces(Enum.class)
  static Enum<?> valueOf(Class<? extends Enum<?>> type, String name) {
    Objects.requireNonNull(name, "Name is null");
    for (Enum<?> constant : type.getEnumConstants()) {
      if (constant.name().equals(name)) {
        return constant;
      }
    }
    throw new IllegalArgumentException(
        "No enum constant " + type.getName().replace('$', '.') + "." + name);
  }

  @Before(of = Math.class, methods = "(floor|ceil)(Div|DivExact|Mod)|divideExact")
  static void checkDivisor(int dividend, int divisor) {
    if (divisor == 0) {
      throw new ArithmeticException("/ by zero");
    }
  }

  @Replaces(Math.class)
  static long round(double x) {
    return Arithmetic.toLong(roundHalfUp(x));
  }

  @Replaces(Math.class)
  static int round(float x) {
    return Arithmetic.toInt(roundHalfUp(x));
  }

  private static double roundHalfUp(double x) {
    double floor = Math.floor(x);
    return x - floor >= 0.5 ? floor + 1 : floor;
  }

  @Before(of = Math.class, methods = "toIntExact")
  static void checkFitsInt(long x) {
    if (x != (int) x) {
      throw new ArithmeticException("integer overflow");
    }
  }

  @Replaces(Double.class)
  static int intValue(Double x) {
    return Arithmetic.toInt(x);
  }

  @Replaces(Double.class)
  static long longValue(Double x) {
    return Arithmetic.toLong(x);
  }

  @Before(of = Integer.class, methods = "(parseInt|valueOf)\\(Ljava/lang/String;\\).*")
  static void checkInt(@Nullable String text) {
    checkLong(text);
    long value = Long.parseLong(Objects.requireNonNull(text));
    if (value != (int) value) {
      throw notANumber(text);
    }
  }

  @Before(of = Long.class, methods = "(parseLong|valueOf)\\(Ljava/lang/String;\\).*")
  static void checkLong(@Nullable String text) {
    try {
      Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw notANumber(text);
    }
  }

  private static NumberFormatException notANumber(@Nullable String text) {
    return new NumberFormatException(
        text == null ? "Cannot parse null string" : "For input string: \"" + text + "\"");
  }

  @Before(
      of = {String.class, StringBuilder.class},
      methods = "charAt|deleteCharAt|setCharAt")
  static void checkCharacter(CharSequence text, int index) {
    if (index < 0 || index >= text.length()) {
      throw new StringIndexOutOfBoundsException(
          "Index " + index + " out of bounds for length " + text.length());
    }
  }

  @Before(of = StringBuilder.class, methods = "setLength")
  static void checkLength(StringBuilder text, int length) {
    if (length < 0) {
      throw new StringIndexOutOfBoundsException("String index out of range: " + length);
    }
  }

  @Before(of = CharSequence.class, methods = "substring\\(I\\).*")
  static void checkSuffix(CharSequence text, int from) {
    checkPart(text, from, text.length());
  }

  @Before(of = CharSequence.class, methods = "substring|subSequence")
  static void checkPart(CharSequence text, int from, int to) {
    if (from < 0 || from > to || to > text.length()) {
      throw new StringIndexOutOfBoundsException(
          "Range [" + from + ", " + to + ") out of bounds for length " + text.length());
    }
  }

  @Before(of = String.class, methods = "repeat")
  static void checkCount(String text, int count) {
    if (count < 0) {
      throw new IllegalArgumentException("count is negative: " + count);
    }
  }

  @Replaces(String.class)
  static boolean isBlank(String text) {
    return text.strip().isEmpty();
  }

  @Replaces(String.class)
  static String join(CharSequence delimiter, CharSequence[] parts) {
    return join(delimiter, Arrays.asList(parts));
  }

  /** Joins strings as the JDK does. TeaVM's {@code String.join} fails on a null element. */
  @Replaces(String.class)
  static String join(CharSequence delimiter, Iterable<CharSequence> parts) {
    List<String> texts = new ArrayList<>();
    parts.forEach(part -> texts.add(String.valueOf(part)));
    return String.join(delimiter, texts);
  }

  /** Keeps patterns, because a store parses each command, and an archive each object's name. */
  private static Pattern compiled(String regex) {
    if (PATTERNS.size() > MAX_PATTERNS) {
      PATTERNS.clear();
    }
    return PATTERNS.computeIfAbsent(regex, Pattern::compile);
  }

  @Replaces(String.class)
  static boolean matches(String text, String regex) {
    return compiled(regex).matcher(text).matches();
  }

  /** Spells out the usual separator of lines, which TeaVM's regular expressions lack. */
  @Replaces(String.class)
  static String[] split(String text, String separator, int limit) {
    String lineBreak = "\\r\\n|[\\n\\x0B\\f\\r\\x85\\u2028\\u2029]";
    return compiled(separator.equals("\\R") ? lineBreak : separator).split(text, limit);
  }

  /** Splits into single characters without the empty first part that TeaVM adds. */
  @Replaces(String.class)
  static String[] split(String text, String separator) {
    String[] parts = split(text, separator, 0);
    return separator.isEmpty() && !text.isEmpty()
        ? Arrays.copyOfRange(parts, 1, parts.length)
        : parts;
  }

  @Before(of = StringBuilder.class, methods = "insert")
  static void checkOffset(StringBuilder text, int offset) {
    checkSuffix(text, offset);
  }

  @Before(of = Objects.class, methods = "requireNonNull\\(Ljava/lang/Object;\\).*")
  static void checkNotNull(@Nullable Object value) {
    if (value == null) {
      throw new NullPointerException();
    }
  }

  @Before(of = Objects.class, methods = "checkIndex")
  static void checkIndex(int index, int length) {
    if (index < 0 || index >= length) {
      throw new IndexOutOfBoundsException("Index " + index + " out of bounds for length " + length);
    }
  }

  @Before(
      of = {Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class},
      methods = "get|getAs\\w+|orElseThrow\\(\\).*")
  static void checkPresent(Object optional) {
    if (optional.equals(Optional.empty())
        || optional.equals(OptionalInt.empty())
        || optional.equals(OptionalLong.empty())
        || optional.equals(OptionalDouble.empty())) {
      throw new NoSuchElementException("No value present");
    }
  }
}
