package io.raftlessons.cluster.http;

import java.util.function.LongSupplier;

/** Counts the heap that connections keep for large heads and slow bodies. Thread-safe. */
final class BufferShare {
  private final LongSupplier limit;
  private long usedBytes;

  BufferShare(LongSupplier limit) {
    this.limit = limit;
  }

  /** Reserves bytes if they fit, and returns whether they did. */
  synchronized boolean reserve(long bytes) {
    boolean fits = usedBytes + bytes <= limit.getAsLong();
    if (fits) {
      usedBytes += bytes;
    }
    return fits;
  }

  synchronized void release(long bytes) {
    usedBytes -= bytes;
  }

  synchronized long usedBytes() {
    return usedBytes;
  }

  /** Returns whether more than half is used. The other half is for the heads of new requests. */
  boolean isShort() {
    return usedBytes() > limit.getAsLong() / 2;
  }
}
