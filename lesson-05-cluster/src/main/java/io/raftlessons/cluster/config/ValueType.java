package io.raftlessons.cluster.config;

import com.google.common.base.Splitter;
import io.raftlessons.cluster.text.DurationText;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The type of a setting's value. Immutable.
 *
 * @param describe the valid values for users: "a port, 1 to 65535"
 * @param accepts whether a text is a valid value
 * @param parse converts a valid text, or the default of the setting
 * @param respell converts another usual spelling to one that {@code accepts} knows, such as {@code
 *     1GiB} to {@code 1g}. Any other text stays invalid
 */
public record ValueType<T>(
    String describe,
    Predicate<String> accepts,
    Function<String, T> parse,
    UnaryOperator<String> respell) {
  /** The path of a file or directory. */
  static final ValueType<String> PATH = text("[^\\x00\\n\\r]+", "a path");

  private static final Pattern QUANTITY = Pattern.compile("([0-9]{1,18})([a-z]*)");
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,3})?) ?([kmg])i?b?", Pattern.CASE_INSENSITIVE);
  private static final Pattern AMBIGUOUS_M = Pattern.compile("M(?![A-Za-z])");
  private static final Duration LONGEST = Duration.ofDays(100_000);

  boolean isPath() {
    return equals(PATH);
  }

  /** Returns a text in the form that {@link #accepts} checks. A valid text stays as it is. */
  String plain(String typed) {
    if (accepts.test(typed)) {
      return typed;
    }
    String trimmed = SettingsFile.BLANKS.trimFrom(typed);
    return accepts.test(trimmed) ? trimmed : respell.apply(trimmed);
  }

  /** Returns the value of a text in any spelling; empty if the text is invalid. */
  public Optional<T> read(String typed) {
    return Optional.of(plain(typed)).filter(accepts).map(parse);
  }

  /** Returns this type with further spellings. */
  ValueType<T> respelled(UnaryOperator<String> spelling) {
    return new ValueType<>(describe, accepts, parse, spelling);
  }

  /** Returns this type, which also accepts its values in upper case. */
  ValueType<T> inAnyCase() {
    return respelled(text -> text.toLowerCase(Locale.ROOT));
  }

  /** Returns this type, which also accepts blanks around its commas. */
  ValueType<T> withBlanksAtCommas() {
    return respelled(text -> String.join(",", Splitter.on(',').trimResults().split(text)));
  }

  /** Returns this type without the texts that fail a further check. */
  ValueType<T> and(Predicate<String> check) {
    return new ValueType<>(describe, accepts.and(check), parse, respell);
  }

  /** Returns this type, which also accepts a word that stands for no value. */
  ValueType<Optional<T>> or(String word) {
    return new ValueType<>(
        describe + ", or " + word,
        accepts.or(word::equals),
        text -> text.equals(word) ? Optional.empty() : Optional.of(parse.apply(text)),
        text -> text.equalsIgnoreCase(word) ? word : respell.apply(text));
  }

  /** Returns this type for a setting without a default. */
  ValueType<Optional<T>> optional() {
    return new ValueType<>(
        describe,
        accepts,
        text -> text.isEmpty() ? Optional.empty() : Optional.of(parse.apply(text)),
        respell);
  }

  /** A text that matches a regular expression. */
  static ValueType<String> text(String form, String describe) {
    return text(form, describe, text -> text);
  }

  static <T> ValueType<T> text(String form, String describe, Function<String, T> parse) {
    return new ValueType<>(describe, text -> text.matches(form), parse, text -> text);
  }

  static ValueType<Integer> number(String what, int min, int max) {
    return quantity(what, Map.of("", 1L), "" + min, "" + max, Math::toIntExact);
  }

  public static ValueType<Duration> time(String min, String max) {
    Map<String, Long> millis =
        Map.of("ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
    return quantity("a time", millis, min, max, Duration::ofMillis).respelled(ValueType::plainTime);
  }

  private static String plainTime(String text) {
    // "1M" may mean a month, so it must not become a minute. In "PT1M", the T says which it is.
    boolean ambiguous = !text.startsWith("P") && AMBIGUOUS_M.matcher(text).find();
    return DurationText.parse(text.toLowerCase(Locale.ROOT))
        .filter(time -> !ambiguous && !time.isNegative() && time.compareTo(LONGEST) < 0)
        .map(time -> time.toMillis() + "ms")
        .orElse(text);
  }

  /** A number of bytes in binary units. */
  static ValueType<Long> size(String min, String max) {
    Map<String, Long> bytes = Map.of("k", 1L << 10, "m", 1L << 20, "g", 1L << 30);
    return quantity("a size", bytes, min, max, size -> size).respelled(ValueType::plainSize);
  }

  /** Returns a size as a whole number with one letter, which is the form of {@code -Xmx}. */
  private static String plainSize(String text) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      return text;
    }
    double number = Double.parseDouble(size.group(1));
    int unit = "kmg".indexOf(size.group(2).toLowerCase(Locale.ROOT));
    return number == Math.rint(number) || unit == 0
        ? Math.round(number) + "kmg".substring(unit, unit + 1)
        : Math.round(number * 1024) + "kmg".substring(unit - 1, unit);
  }

  /** A whole number with one of the units: {@code 300ms}, {@code 256m}. */
  private static <T> ValueType<T> quantity(
      String what, Map<String, Long> units, String min, String max, LongFunction<T> convert) {
    return new ValueType<>(
        what + ", " + min + " to " + max,
        text -> {
          Matcher form = QUANTITY.matcher(text);
          return form.matches()
              && units.containsKey(form.group(2))
              && count(text, units) >= count(min, units)
              && count(text, units) <= count(max, units);
        },
        text -> convert.apply(count(text, units)),
        text -> text);
  }

  private static long count(String text, Map<String, Long> units) {
    Matcher form = QUANTITY.matcher(text);
    Long factor = form.matches() ? units.get(form.group(2)) : null;
    if (factor == null) {
      throw new IllegalArgumentException("not a quantity: " + text);
    }
    // A double cannot overflow, and all valid values are exact.
    return (long) (Double.parseDouble(form.group(1)) * factor);
  }
}
