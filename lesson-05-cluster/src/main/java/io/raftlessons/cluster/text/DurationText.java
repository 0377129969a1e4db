package io.raftlessons.cluster.text;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes a duration of a request or a setting, such as {@code 10s}, {@code 1 day}, {@code
 * 1m30s} or {@code PT10S}.
 */
public final class DurationText {
  // The blanks are possessive. Otherwise the matcher would try every way to divide a run of blanks
  // among the optional parts, which takes hours for a few hundred of them.
  // Clients write each delay in milliseconds, and 12 digits hold 31 years.
  private static final String NUMBER = "\\s*+(?:([0-9]{1,12})\\s*+";
  private static final Pattern SHORT =
      Pattern.compile(
          (NUMBER + "d(?:ays?)?)?")
              + (NUMBER + "h(?:(?:ou)?rs?)?)?")
              + (NUMBER + "m(?:in(?:ute)?s?)?)?")
              + (NUMBER + "s(?:ec(?:ond)?s?)?)?")
              + (NUMBER + "m(?:illi)?s(?:ec(?:ond)?s?)?)?")
              + "\\s*+");

  private DurationText() {}

  /** Returns the duration, or empty if the text is not a valid duration. */
  public static Optional<Duration> parse(String text) {
    Matcher matcher = SHORT.matcher(text);
    if (!text.isBlank() && matcher.matches()) {
      return Optional.of(
          Duration.ofDays(number(matcher, 1))
              .plusHours(number(matcher, 2))
              .plusMinutes(number(matcher, 3))
              .plusSeconds(number(matcher, 4))
              .plusMillis(number(matcher, 5)));
    }
    try {
      return Optional.of(Duration.parse(text));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns a positive duration as {@link #parse} reads it, such as {@code 1d} or {@code 1m30s}.
   */
  public static String format(Duration time) {
    return part(time.toDays(), "d")
        + part(time.toHoursPart(), "h")
        + part(time.toMinutesPart(), "m")
        + part(time.toSecondsPart(), "s")
        + part(time.toMillisPart(), "ms");
  }

  private static String part(long number, String unit) {
    return number == 0 ? "" : number + unit;
  }

  private static long number(Matcher matcher, int group) {
    return matcher.group(group) == null ? 0 : Long.parseLong(matcher.group(group));
  }
}
