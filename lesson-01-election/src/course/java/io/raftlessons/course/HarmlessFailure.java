package io.raftlessons.course;

import java.util.List;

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

  /** Replaces {@link #NOTE} if the test cannot tell whether the server endangers data. */
  private static final String SET_UP_NOTE = "The test stopped here, before it checked its rule.";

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

  /** Fails the test with the first of the sentences that its cases have collected, if any. */
  public static void throwFirstOf(List<String> sentences) {
    sentences.forEach(sentence -> throwIf(true, sentence));
  }

  /**
   * Fails the test if the server has not reached the situation that the test needs. The limit does
   * not apply, but the report does not call the mistake harmless either.
   */
  public static void throwIfSetUpFailed(boolean failed, String sentence) {
    if (failed) {
      throw new AssertionError(sentence + "\n" + SET_UP_NOTE);
    }
  }

  /** Returns whether this text describes a failure that has shown no danger to data. */
  public static boolean isIn(String failure) {
    return failure.lines().anyMatch(NOTE::equals) || isOfSetUp(failure);
  }

  /** Returns whether this text describes a failed set-up. */
  public static boolean isOfSetUp(String failure) {
    return failure.lines().anyMatch(SET_UP_NOTE::equals);
  }
}
