package io.raftlessons.course.testrun;

/**
 * The result of a test on the reference, on a bug, or on a student's code.
 *
 * @param why the failure in one line, or "" if the test passed
 * @param grade the same result for a score
 */
public record Outcome(String test, Colour colour, long millis, String why, Grade grade) {
  public Outcome(String test, Colour colour, long millis, String why) {
    this(test, colour, millis, why, Grade.failed(test, millis, why));
  }

  public enum Colour {
    GREEN,
    RED,
    /** The test could not run to its end, so it says nothing about the code. */
    BROKEN
  }
}
