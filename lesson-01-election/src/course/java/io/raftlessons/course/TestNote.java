package io.raftlessons.course;

import org.junit.jupiter.api.TestReporter;

/**
 * Tells a student about a weakness that the contract of an exercise allows. The test still passes,
 * and the report shows the note.
 */
public final class TestNote {
  /** The key of the note among the entries that a test publishes. */
  public static final String KEY = "graded.note";

  private TestNote() {}

  /**
   * Publishes the note if the server has the weakness.
   *
   * @param sentences what the server did, what that costs, and what would be better, on one line
   */
  public static void addIf(boolean hasWeakness, TestReporter reporter, String sentences) {
    if (hasWeakness) {
      reporter.publishEntry(KEY, sentences);
    }
  }
}
