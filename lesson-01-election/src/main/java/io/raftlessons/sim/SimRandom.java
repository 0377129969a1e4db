package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import java.util.random.RandomGenerator;

/**
 * The random numbers of the simulator: SplitMix64, implemented here so that a seed gives the same
 * run on every JDK.
 */
@Internal
public final class SimRandom implements RandomGenerator {
  private long state;

  public SimRandom(long seed) {
    state = mix(seed + 0x9E3779B97F4A7C15L);
  }

  @Override
  public long nextLong() {
    state += 0x9E3779B97F4A7C15L;
    return mix(state);
  }

  /** Returns a number from 0 to {@code bound - 1}. */
  @Override
  public long nextLong(long bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive, but is " + bound);
    }
    return Long.remainderUnsigned(nextLong(), bound);
  }

  @Override
  public int nextInt(int bound) {
    return (int) nextLong(bound);
  }

  @Override
  public int nextInt() {
    return (int) (nextLong() >>> 32);
  }

  @Override
  public double nextDouble() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  /** Returns a number from {@code low} to {@code high}, both included. */
  public long between(long low, long high) {
    return low + nextLong(high - low + 1);
  }

  /** Returns true with this probability. */
  public boolean chance(double probability) {
    return nextDouble() < probability;
  }

  /** Returns a separate generator. Drawing from one of them does not change the other. */
  public SimRandom split() {
    return new SimRandom(nextLong());
  }

  private static long mix(long z) {
    z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
    return z ^ (z >>> 31);
  }
}
