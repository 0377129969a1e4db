package io.raftlessons.substitutes.java.util.random;

import java.util.random.RandomGenerator;

/**
 * Draws from a range as the JDK specifies it. TeaVM draws in another way, so a seed would give
 * another run than on a JVM.
 */
class RandomGeneratorMethods {
  public int nextInt(int bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive");
    }
    return ((RandomGenerator) (Object) this).nextInt(0, bound);
  }

  public long nextLong(long bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive");
    }
    return ((RandomGenerator) (Object) this).nextLong(0, bound);
  }

  public int nextInt(int origin, int bound) {
    if (origin >= bound) {
      throw new IllegalArgumentException("bound must be greater than origin");
    }
    RandomGenerator random = (RandomGenerator) (Object) this;
    int size = bound - origin;
    int draw = random.nextInt();
    if ((size & (size - 1)) == 0) {
      return origin + (draw & (size - 1));
    }
    // The last multiple of the size is incomplete, and would favour the low numbers.
    while (size > 0
        ? (draw >>> 1) + (size - 1) - (draw >>> 1) % size < 0
        : draw < origin || draw >= bound) {
      draw = random.nextInt();
    }
    return size > 0 ? origin + (draw >>> 1) % size : draw;
  }

  public long nextLong(long origin, long bound) {
    if (origin >= bound) {
      throw new IllegalArgumentException("bound must be greater than origin");
    }
    RandomGenerator random = (RandomGenerator) (Object) this;
    long size = bound - origin;
    long draw = random.nextLong();
    if ((size & (size - 1)) == 0) {
      return origin + (draw & (size - 1));
    }
    while (size > 0
        ? (draw >>> 1) + (size - 1) - (draw >>> 1) % size < 0
        : draw < origin || draw >= bound) {
      draw = random.nextLong();
    }
    return size > 0 ? origin + (draw >>> 1) % size : draw;
  }
}
