package io.raftlessons.substitutes.java.lang;

/**
 * Shares the boxes of the values from -128 to 127, as the JDK does. Without them, a student's
 * {@code ==} between two small terms would be true on a JVM and false in the browser.
 */
@SuppressWarnings({"deprecation", "BoxedPrimitiveConstructor"}) // valueOf cannot call itself
final class SmallLongs {
  private static final int LOWEST = -128;
  private static final int HIGHEST = 127;
  private static final Long[] BOXES = new Long[HIGHEST - LOWEST + 1];

  private SmallLongs() {}

  static Long box(long value) {
    if (value < LOWEST || value > HIGHEST) {
      return new Long(value);
    }
    // In JavaScript, the way through a double is faster than a direct cast.
    int index = (int) (double) value - LOWEST;
    if (BOXES[index] == null) {
      BOXES[index] = new Long(value);
    }
    return BOXES[index];
  }
}
