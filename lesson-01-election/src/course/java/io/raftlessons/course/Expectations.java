package io.raftlessons.course;

import java.util.ArrayList;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * Compares values in a graded test. A failure says what the server received, what it did, and what
 * it should have done, because two bare values do not tell a student what is wrong.
 */
public final class Expectations {
  private Expectations() {}

  /**
   * Fails the test if two values differ. Two collections are equal if they have equal elements in
   * the same order.
   *
   * @param situation whole sentences that say what the server received
   * @param subject the singular noun that starts the last sentence, such as "The role of s1"
   */
  public static void expect(String situation, String subject, Object actual, Object expected) {
    if (!comparable(actual).equals(comparable(expected))) {
      throw failure(situation, subject, text(actual), text(expected));
    }
  }

  /** Fails the test if two numbers differ. An {@code int} may equal a {@code long}. */
  public static void expect(String situation, String subject, long actual, long expected) {
    expect(situation, subject, Long.valueOf(actual), Long.valueOf(expected));
  }

  /** Fails the test if a number is below a bound. */
  public static void expectAtLeast(String situation, String subject, long actual, long least) {
    if (actual < least) {
      throw failure(situation, subject, Long.toString(actual), "at least " + least);
    }
  }

  /** Fails the test if a number is above a bound. */
  public static void expectAtMost(String situation, String subject, long actual, long most) {
    if (actual > most) {
      throw failure(situation, subject, Long.toString(actual), "at most " + most);
    }
  }

  private static AssertionError failure(
      String situation, String subject, String actual, String expected) {
    return new AssertionError(
        "%s\n%s is %s, but should be %s.".formatted(situation, subject, actual, expected));
  }

  private static Object comparable(Object value) {
    return value instanceof Collection<?> elements ? new ArrayList<>(elements) : value;
  }

  private static String text(Object value) {
    if (value instanceof String string) {
      return string.isEmpty() ? "empty" : '"' + string + '"';
    }
    if (value instanceof Collection<?> elements) {
      return elements.isEmpty()
          ? "empty"
          : elements.stream()
              .map(Expectations::oneLine)
              .collect(Collectors.joining(", ", "[", "]"));
    }
    return oneLine(value);
  }

  /** Returns a value on one line. A protobuf message prints each of its fields as a line. */
  private static String oneLine(Object value) {
    String printed = value.toString();
    String line = printed.strip().replaceAll("\\s+", " ");
    return printed.endsWith("\n") ? "{" + line + "}" : line;
  }
}
