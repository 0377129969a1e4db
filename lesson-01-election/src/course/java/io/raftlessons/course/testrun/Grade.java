package io.raftlessons.course.testrun;

import java.util.Locale;

/**
 * The result of a graded test.
 *
 * @param clean the number of parts without a failure
 * @param total the number of parts. The parts of a simulation are its seeds, and every other test
 *     is a single part
 * @param why the failure in one or more lines. For a test that is not started, this is the exercise
 *     that it needs; for a test that passed, it is its note, or ""
 * @param trace the path of the page that shows the failure, or ""
 */
public record Grade(
    String test, State state, int clean, int total, long millis, String why, String trace) {
  /** The state of a graded test. */
  public enum State {
    PASSED,
    FAILED,
    /** The test needs an exercise that the student has not started. */
    NOT_STARTED,
    /** The test was skipped, or its JVM ended before the test. */
    NOT_RUN;

    /** Returns the state in lower case, such as "not started". */
    public String inWords() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private static final String SEPARATOR = "\t";

  /**
   * Unicode's line separator. It replaces the ends of lines, because a stored grade must be a
   * single line.
   */
  private static final char NEW_LINE = '\u2028';

  /** Returns the grade of a test that did not run. */
  public static Grade notRun(String test, String why) {
    return new Grade(test, State.NOT_RUN, 0, 1, 0, why, "");
  }

  /** Returns the grade of a test that failed completely. */
  public static Grade failed(String test, long millis, String why) {
    return new Grade(test, State.FAILED, 0, 1, millis, why, "");
  }

  /** Returns the grade as one line, which {@link #parse} can read. */
  public String line() {
    return String.join(
        SEPARATOR,
        test,
        state.name(),
        Integer.toString(clean),
        Integer.toString(total),
        Long.toString(millis),
        clean(why),
        clean(trace));
  }

  private static String clean(String text) {
    return text.replace('\n', NEW_LINE).replaceAll("\\s", " ");
  }

  public static Grade parse(String line) {
    String[] parts = line.split(SEPARATOR, -1);
    return new Grade(
        parts[0],
        State.valueOf(parts[1]),
        Integer.parseInt(parts[2]),
        Integer.parseInt(parts[3]),
        Long.parseLong(parts[4]),
        parts[5].replace(NEW_LINE, '\n'),
        parts[6]);
  }

  /** Returns the state in lower case, such as "not started". */
  public String stateInWords() {
    return state.inWords();
  }
}
