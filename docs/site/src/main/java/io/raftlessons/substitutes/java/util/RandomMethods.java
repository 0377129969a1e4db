package io.raftlessons.substitutes.java.util;

import java.util.Random;

/** Methods of {@link Random} that differ in TeaVM. */
class RandomMethods {
  /** Takes the high bits for a power of two, unlike the other generators. */
  public int nextInt(int bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive");
    }
    Random random = (Random) (Object) this;
    return Integer.bitCount(bound) == 1
        ? (random.nextInt() >>> 1) >>> (31 - Integer.numberOfTrailingZeros(bound))
        : random.nextInt(0, bound);
  }
}
