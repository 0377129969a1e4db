package io.raftlessons.replication;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Follows the calls of a snapshot's stream, and finds out whether the view has left bytes in a
 * buffer of its own. Such a snapshot lacks its end, so it must not replace the log.
 *
 * <p>A walk of the stack takes microseconds, so the check inspects only a sample of the calls. An
 * uninspected call never counts against the view.
 */
final class FlushCheck {
  /** The fewest bytes that a full buffer writes. Smaller writes are headers or single values. */
  private static final int FULL_BUFFER_BYTES = 512;

  private static final String CONSEQUENCE =
      ". The server discards such a snapshot, so its log grows until writeTo is mended";

  private final Supplier<Optional<List<String>>> callingBuffers;

  // Many calls of one kind must not thin out the sample of another kind.
  private final Sample byteSeries = new Sample();
  private final Sample smallWrites = new Sample();
  private final Sample largeWrites = new Sample();
  private final Sample flushes = new Sample();

  /** The kinds of buffers that have written to the stream since they last flushed it. */
  private final TreeSet<String> unflushed = new TreeSet<>();

  /** Whether the view has written to the stream, closed it, or flushed it through a buffer. */
  private boolean isCalled;

  /** The number of bytes that the view has written one by one. */
  private long singleBytes;

  /**
   * @param callingBuffers works like {@link CallingBuffers#find}
   */
  FlushCheck(Supplier<Optional<List<String>>> callingBuffers) {
    this.callingBuffers = callingBuffers;
  }

  void wroteByte() {
    isCalled = true;
    // Buffers write arrays, but a FilterOutputStream below a buffer passes them on byte by byte.
    if (++singleBytes % FULL_BUFFER_BYTES == 0) {
      inspect(byteSeries).ifPresent(unflushed::addAll);
    }
  }

  void wroteArray(int length) {
    isCalled = true;
    inspect(length < FULL_BUFFER_BYTES ? smallWrites : largeWrites).ifPresent(unflushed::addAll);
  }

  void flushed() {
    if (isCalled && unflushed.isEmpty()) {
      return;
    }
    Optional<List<String>> buffers = inspect(flushes);
    if (buffers.isEmpty()) {
      isCalled = true;
      unflushed.clear();
    } else if (!buffers.get().isEmpty()) { // A flush of the bare stream empties no buffer.
      isCalled = true;
      buffers.get().forEach(unflushed::remove);
    }
  }

  void closed() {
    isCalled = true;
    flushed();
  }

  private Optional<List<String>> inspect(Sample sample) {
    return sample.includesNextCall() ? callingBuffers.get() : Optional.empty();
  }

  /** Throws an exception if the view, which has returned, may have left bytes in a buffer. */
  void requireComplete() throws IOException {
    if (!isCalled) {
      throw new IOException(
          "writeTo has written nothing. If it uses a Writer or another buffer, add a call of that"
              + " buffer's close() at its end. If the state is empty, add out.close(). Or return"
              + " Snapshot.ofText or Snapshot.ofData, which do both"
              + CONSEQUENCE);
    }
    if (!unflushed.isEmpty()) {
      throw new IOException(
          "writeTo has not flushed its "
              + String.join(" and its ", unflushed)
              + ", so the snapshot may lack its end. Add a call of close() on the outermost stream"
              + " or Writer at the end of writeTo. Each stream below it must pass that call on"
              + CONSEQUENCE);
    }
  }

  /** Chooses each of the first 64 calls, and then 32 calls whenever their number doubles. */
  private static final class Sample {
    private static final int PER_DOUBLING = 32;

    private long calls;

    boolean includesNextCall() {
      calls++;
      return calls % Math.max(1, Long.highestOneBit(calls) / PER_DOUBLING) == 0;
    }
  }
}
