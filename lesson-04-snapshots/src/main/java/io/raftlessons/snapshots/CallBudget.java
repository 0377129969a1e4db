package io.raftlessons.snapshots;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the total size of open calls. Thread-safe. */
final class CallBudget {
  private final long total;
  private final AtomicLong free;

  CallBudget(long size) {
    total = size;
    free = new AtomicLong(size);
  }

  /** Reserves room for a call, and returns whether there was enough. */
  boolean reserve(int size) {
    if (free.addAndGet(-size) >= 0) {
      return true;
    }
    release(size);
    return false;
  }

  boolean isUnused() {
    return free.get() == total;
  }

  void release(int size) {
    free.addAndGet(size);
  }
}
