package io.raftlessons.runtime;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/** Measures the heap of the test JVM. */
public final class Heap {
  private Heap() {}

  /** Collects the garbage, and returns the size of the remaining objects in bytes. */
  public static long liveBytes() {
    // The serial collector frees all garbage only at every fourth full collection.
    for (int i = 0; i < 4; i++) {
      System.gc();
    }
    // The current usage would include the allocation buffer of each running thread: megabytes.
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }
}
