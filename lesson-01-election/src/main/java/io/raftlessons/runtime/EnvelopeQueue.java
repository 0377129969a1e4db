package io.raftlessons.runtime;

import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Frame;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;

/**
 * The messages that wait to be sent to a peer. Their number and their size are limited. Any thread
 * may add messages, and only the sending thread removes them.
 */
final class EnvelopeQueue {
  /**
   * The target size of a frame. A frame holds as many envelopes as fit into it, and at least one.
   */
  static final int FRAME_BYTES = 512 << 10;

  /** The largest size of an envelope's tag and length within a frame. */
  static final int ENVELOPE_OVERHEAD = 6;

  private final TcpOptions options;
  private final Queue<Envelope> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger messages = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  EnvelopeQueue(TcpOptions options) {
    this.options = options;
  }

  /** Adds a message. Returns false if there is no room for it. */
  boolean add(Envelope envelope) {
    int cost = cost(envelope);
    // Increment both counters before checking either, because undo() decrements both.
    int count = messages.incrementAndGet();
    if (bytes.addAndGet(cost) > options.queueBytes() || count > options.queueMessages()) {
      undo(cost);
      return false;
    }
    queue.add(envelope);
    return true;
  }

  int size() {
    return messages.get();
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /**
   * Removes the messages of the next frame.
   *
   * @param targetBytes the size up to which the frame takes further messages
   * @param marks returns the mark for a frame of a given size; see {@link Backlog}
   */
  Frame nextFrame(int targetBytes, IntToLongFunction marks) {
    Frame.Builder frame = Frame.newBuilder();
    int size = 0;
    for (Envelope next = queue.peek(); next != null; next = queue.peek()) {
      int cost = cost(next);
      if (size > 0 && size + cost > targetBytes) {
        break;
      }
      queue.remove();
      undo(cost);
      size += cost;
      frame.addEnvelopes(next);
    }
    return frame.setMark(marks.applyAsLong(size)).build();
  }

  /** Removes all messages, and returns how many there were. */
  int clear() {
    int removed = 0;
    for (Envelope next = queue.poll(); next != null; next = queue.poll()) {
      undo(cost(next));
      removed++;
    }
    return removed;
  }

  private static int cost(Envelope envelope) {
    return envelope.getSerializedSize() + ENVELOPE_OVERHEAD;
  }

  private void undo(int cost) {
    messages.decrementAndGet();
    bytes.addAndGet(-cost);
  }
}
