package io.raftlessons.substitutes.java.util;

import java.util.random.RandomGenerator;

/** Draws the same numbers as the JDK's class of this name (SplitMix64). */
public final class SplittableRandom implements RandomGenerator {
  /** The odd number by which the seed grows with each draw. */
  private final long gamma;

  private long seed;

  public SplittableRandom(long seed) {
    this(seed, 0x9e3779b97f4a7c15L);
  }

  private SplittableRandom(long seed, long gamma) {
    this.seed = seed;
    this.gamma = gamma;
  }

  private long next() {
    seed += gamma;
    return seed;
  }

  public SplittableRandom split() {
    long start = nextLong();
    long z = next();
    z = (z ^ (z >>> 33)) * 0xff51afd7ed558ccdL;
    z = (z ^ (z >>> 33)) * 0xc4ceb9fe1a85ec53L;
    z = (z ^ (z >>> 33)) | 1;
    boolean regular = Long.bitCount(z ^ (z >>> 1)) < 24;
    return new SplittableRandom(start, regular ? z ^ 0xaaaaaaaaaaaaaaaaL : z);
  }

  @Override
  public long nextLong() {
    long z = next();
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  @Override
  public int nextInt() {
    long z = next();
    z = (z ^ (z >>> 33)) * 0x62a9d9ed799705f5L;
    return (int) (((z ^ (z >>> 28)) * 0xcb24d0a5c88c35b3L) >>> 32);
  }

  @Override
  public int nextInt(int bound) {
    int draw = nextInt();
    int last = bound - 1;
    if ((bound & last) == 0) {
      return draw & last;
    }
    int positive = draw >>> 1;
    while (positive + last - (draw = positive % bound) < 0) {
      positive = nextInt() >>> 1;
    }
    return draw;
  }

  @Override
  public long nextLong(long bound) {
    long draw = nextLong();
    long last = bound - 1;
    if ((bound & last) == 0) {
      return draw & last;
    }
    long positive = draw >>> 1;
    while (positive + last - (draw = positive % bound) < 0) {
      positive = nextLong() >>> 1;
    }
    return draw;
  }
}
