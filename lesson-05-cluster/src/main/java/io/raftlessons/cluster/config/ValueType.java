package io.raftlessons.cluster.config;

import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The type of a setting's value. Immutable.
 *
 * @param describe the valid values for users: "a port, 1 to 65535"
 * @param accepts whether a text is a valid value
 * @param parse converts a valid text, or the default of the setting
 */
public record ValueType<T>(String describe, Predicate<String> accepts, Function<String, T> parse) {
  private static final Pattern QUANTITY = Pattern.compile("([0-9]{1,18})([a-z]*)");

  /** A text that matches a regular expression. */
  static ValueType<String> text(String form, String describe) {
    return text(form, describe, text -> text);
  }

  static <T> ValueType<T> text(String form, String describe, Function<String, T> parse) {
    return new ValueType<>(describe, text -> text.matches(form), parse);
  }

  static ValueType<Integer> number(String what, int min, int max) {
    return quantity(what, Map.of("", 1L), "" + min, "" + max, Math::toIntExact);
  }

  static ValueType<Duration> time(String min, String max) {
    Map<String, Long> millis =
        Map.of("ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
    return quantity("a time", millis, min, max, Duration::ofMillis);
  }

  /** A number of bytes in binary units. */
  static ValueType<Long> size(String min, String max) {
    Map<String, Long> bytes = Map.of("k", 1L << 10, "m", 1L << 20, "g", 1L << 30);
    return quantity("a size", bytes, min, max, size -> size);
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
        text -> convert.apply(count(text, units)));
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
