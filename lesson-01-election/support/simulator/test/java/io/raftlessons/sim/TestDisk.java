package io.raftlessons.sim;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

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

  public TestDisk(long seed) {
    disk = new SimDisk(this, new SplittableRandom(seed), faults);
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
    return worldNow;
  }
}
