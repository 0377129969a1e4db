package io.raftlessons.course;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The number of seeds within which a lesson's simulation must detect a bug.
 *
 * @param seeds the number of seeds, starting with seed 1; 0 if no simulated run can show the bug
 * @param because the reason why no simulated run can show the bug, or "" if one can
 */
public record Budget(int seeds, String because) {
  /** The default budget, which is about five times the number of seeds that most bugs need. */
  public static final Budget USUAL = new Budget(200, "");

  private static final Pattern FORMAT =
      Pattern.compile("([1-9][0-9]{0,6})|none, because\\s+(\\S.*)", Pattern.DOTALL);

  /** Parses {@code 200} or {@code none, because ...}. Returns an empty value for any other text. */
  static Optional<Budget> parse(String text) {
    Matcher matcher = FORMAT.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        matcher.group(1) == null
            ? new Budget(0, matcher.group(2).replace('\n', ' '))
            : new Budget(Integer.parseInt(matcher.group(1)), ""));
  }
}
