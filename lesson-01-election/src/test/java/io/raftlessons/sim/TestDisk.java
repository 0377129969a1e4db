package io.raftlessons.sim;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** A simulated disk with its own clock, for tests of stores. */
public final class TestDisk implements SimDisk.Clock {
  public final SimDisk.Faults faults = new SimDisk.Faults();
  public final SimDisk disk;

  /** The time of the loop that uses the disk, in nanoseconds. */
  public long now;

  /** The time before which no crash can happen; see {@link SimDisk.Clock#worldNow}. */
  public long worldNow;

  /** Runs once, in the middle of the next call of the disk. */
  public Runnable duringNextCall = () -> {};

  /** Whether a crash may happen before {@link #now}, back to {@link #worldNow}. */
  private final boolean allowsPastCrashes;

  public TestDisk(long seed) {
    this(new SplittableRandom(seed), true);
  }

  private TestDisk(RandomGenerator random, boolean allowsPastCrashes) {
    this.allowsPastCrashes = allowsPastCrashes;
    disk = new SimDisk(this, random, faults);
  }

  /**
   * Returns a disk that crashes only at the current time, and so keeps no undo data for synced
   * changes.
   */
  public static TestDisk withoutPastCrashes(RandomGenerator random) {
    return new TestDisk(random, false);
  }

  /** Crashes the machine at the current time, after all calls so far have ended. */
  public void crash(SimDisk.CrashMode mode) {
    disk.crash(now, mode);
  }

  public byte[] content(String name) throws IOException {
    try (var file = disk.open(name)) {
      ByteBuffer all = ByteBuffer.allocate((int) file.size());
      file.read(0, all);
      return all.array();
    }
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public void charge(long nanos) {
    now += nanos;
    Runnable once = duringNextCall;
    duringNextCall = () -> {};
    once.run();
  }

  @Override
  public long worldNow() {
    return allowsPastCrashes ? worldNow : now;
  }
}
