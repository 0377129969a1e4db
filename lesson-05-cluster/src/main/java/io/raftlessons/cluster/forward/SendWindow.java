package io.raftlessons.cluster.forward;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of the calls that a leader has not answered yet. Further calls wait here in
 * order, because only a call that was never sent can be refused with certainty and without cost.
 *
 * <p>The window grows while answers are fast and shrinks while they are slow. So on a thin link,
 * little data waits in front of a small call. One call may always exceed the window.
 *
 * <p>The partitions of a leader share the window, and their waiting calls take turns. If the window
 * is full, a partition with less than an equal share may still use a reserve, and the room of
 * stalled calls. So a hot or stalled partition cannot block the others, and the bytes on the link
 * do not grow with the number of partitions.
 */
final class SendWindow {
  /** A call that needs room in the window. */
  interface Transfer {
    /** Returns the number of the partition that the call is for. */
    int partition();

    /** Returns the size, which must not change while the transfer waits or is unanswered. */
    long bytes();

    /** Returns how long the caller is still willing to wait, in nanoseconds. */
    long nanosLeft();

    /** Sends the call. The caller must invoke {@link #release} when the call has ended. */
    void send();

    /** Fails the call, which was never sent. */
    void refuse();
  }

  /** The calls to one partition. */
  private static final class PartitionQueue {
    final Set<Transfer> waiting = new LinkedHashSet<>();
    long waitingBytes;
    long unansweredBytes;
  }

  /** An answer is fast if this many of its kind fit into the time limit of its call. */
  private static final int FAST = 20;

  private final long maxBytes;

  /** The partitions with waiting or unanswered calls. The first one has the next turn. */
  private final Map<Integer, PartitionQueue> queues = new LinkedHashMap<>();

  /** The unanswered calls that have left the link, and that their partition is slow to answer. */
  private final Set<Transfer> stalled = new LinkedHashSet<>();

  private long stalledBytes;
  private long waitingBytes;
  private long unansweredBytes;

  /** The window is full while this many bytes are unanswered. At most {@link #maxBytes}. */
  private long limitBytes;

  /** The time from sending to the answer of the latest answered call; 0 before the first. */
  private long answerNanos;

  /** The partition of the latest answered call. */
  private int answeredPartition;

  /** The latest answer time of a partition other than {@link #answeredPartition}, or 0. */
  private long otherAnswerNanos;

  SendWindow(long maxBytes) {
    this.maxBytes = maxBytes;
    limitBytes = Math.max(1, maxBytes / 4);
  }

  /** Returns whether a call to a partition would be sent at once. */
  boolean hasRoom(int partition) {
    PartitionQueue queue = queues.get(partition);
    return queue == null ? maySend(0) : queue.waiting.isEmpty() && maySend(queue.unansweredBytes);
  }

  /** Returns whether a partition with this many unanswered bytes may send another call. */
  private boolean maySend(long ownBytes) {
    long reserve = limitBytes / 4;
    return unansweredBytes < limitBytes
        || (ownBytes * queues.size() < limitBytes
            && unansweredBytes - stalledBytes < limitBytes + reserve);
  }

  /** Sends a call or lets it wait. */
  void add(Transfer call) {
    if (hasRoom(call.partition())) {
      send(call);
      return;
    }
    PartitionQueue queue = queueOf(call);
    queue.waiting.add(call);
    queue.waitingBytes += call.bytes();
    waitingBytes += call.bytes();
  }

  long waitingBytes() {
    return waitingBytes;
  }

  /** Refuses the newest call of the partition with the longest queue. A call must be waiting. */
  void refuseOne() {
    PartitionQueue longest =
        Collections.max(queues.values(), Comparator.comparingLong(queue -> queue.waitingBytes));
    Transfer newest = longest.waiting.stream().reduce((older, newer) -> newer).orElseThrow();
    withdraw(newest);
    newest.refuse();
  }

  /** Removes a call if it is waiting. */
  void withdraw(Transfer call) {
    PartitionQueue queue = queues.get(call.partition());
    if (queue != null && queue.waiting.remove(call)) {
      queue.waitingBytes -= call.bytes();
      waitingBytes -= call.bytes();
      removeIfIdle(call.partition(), queue);
    }
  }

  /** Notes that the leader holds an unanswered call that was sent this long ago. */
  void held(Transfer call, long nanos) {
    // If all partitions are this slow, the leader is overloaded and must not get more calls.
    if (nanos > 2 * usualAnswerNanos() && stalled.add(call)) {
      stalledBytes += call.bytes();
      sendWaiting();
    }
  }

  /** Returns a recent answer time that a single slow partition cannot raise. */
  private long usualAnswerNanos() {
    return Math.min(answerNanos, otherAnswerNanos);
  }

  /** Adapts the window to the time that the leader has needed for a call with this time limit. */
  void measured(Transfer call, long nanos, long timeoutNanos) {
    if (call.partition() != answeredPartition) {
      answeredPartition = call.partition();
      otherAnswerNanos = answerNanos;
    }
    answerNanos = nanos;
    if (nanos <= timeoutNanos / FAST) {
      limitBytes = Math.min(maxBytes, limitBytes + call.bytes());
    } else {
      // A quarter of the window lets one large call travel to the leader while the leader
      // replicates another one. The window gets smaller only if deadlines are in danger.
      long least = nanos <= timeoutNanos / 2 ? maxBytes / 4 : maxBytes / 64;
      limitBytes = Math.max(Math.max(1, least), limitBytes - call.bytes());
    }
  }

  /** Frees the room of a call that was sent, and sends the waiting calls that fit. */
  void release(Transfer call) {
    unansweredBytes -= call.bytes();
    if (stalled.remove(call)) {
      stalledBytes -= call.bytes();
    }
    PartitionQueue queue = queueOf(call);
    queue.unansweredBytes -= call.bytes();
    removeIfIdle(call.partition(), queue);
    sendWaiting();
  }

  private void sendWaiting() {
    for (Transfer next = nextInTurn(); next != null; next = nextInTurn()) {
      withdraw(next);
      long expected = next.partition() == answeredPartition ? answerNanos : usualAnswerNanos();
      // A call that misses its deadline would take the link from calls that can still succeed.
      if (next.nanosLeft() < expected + expected / 2) {
        next.refuse();
      } else {
        send(next);
      }
    }
  }

  private @Nullable Transfer nextInTurn() {
    if (waitingBytes > 0) {
      for (PartitionQueue queue : queues.values()) {
        if (!queue.waiting.isEmpty() && maySend(queue.unansweredBytes)) {
          return queue.waiting.iterator().next();
        }
      }
    }
    return null;
  }

  private PartitionQueue queueOf(Transfer call) {
    return queues.computeIfAbsent(call.partition(), partition -> new PartitionQueue());
  }

  private void removeIfIdle(int partition, PartitionQueue queue) {
    if (queue.waiting.isEmpty() && queue.unansweredBytes == 0) {
      queues.remove(partition);
    }
  }

  private void send(Transfer call) {
    PartitionQueue queue = queueOf(call);
    // The partition moves to the end, so that all others have their turn first.
    queues.remove(call.partition());
    queues.put(call.partition(), queue);
    queue.unansweredBytes += call.bytes();
    unansweredBytes += call.bytes();
    call.send();
  }
}
