package io.raftlessons.course;

/**
 * Fails a graded test because a server is too cautious: it refuses, waits, keeps or copies more
 * than it has to. The test gives no points, but the limit for rules that protect data does not
 * apply. A test of such a rule calls {@link #throwIf} before each assertion that a safe server can
 * fail, and for an input that no correct server sends. A test with several cases checks all of them
 * for danger first.
 */
public final class HarmlessFailure {
  /** The last line of the message. A grade stores only the text of a failure, and not its type. */
  private static final String NOTE = "This failure does not endanger data.";

  private HarmlessFailure() {}

  /**
   * Fails the test if the server was too cautious.
   *
   * @param sentence what the server received, what it did, and what it should have done
   */
  public static void throwIf(boolean tooCautious, String sentence) {
    if (tooCautious) {
      throw new AssertionError(sentence + "\n" + NOTE);
    }
  }

  /** Returns whether this text describes a harmless failure. */
  public static boolean isIn(String failure) {
    return failure.lines().anyMatch(NOTE::equals);
  }
}
