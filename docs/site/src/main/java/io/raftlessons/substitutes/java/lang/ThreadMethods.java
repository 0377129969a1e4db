package io.raftlessons.substitutes.java.lang;

import java.util.Arrays;

/** Replaces the empty stack trace that a {@link Thread} has in TeaVM. */
final class ThreadMethods {
  /**
   * Returns frames without information. When {@code contains} or {@code containsOnly} fails,
   * AssertJ reads the sixth frame to choose the words of its message.
   */
  public StackTraceElement[] getStackTrace() {
    StackTraceElement[] frames = new StackTraceElement[6];
    Arrays.fill(frames, new StackTraceElement("Unknown", "unknown", null, -1));
    return frames;
  }
}
