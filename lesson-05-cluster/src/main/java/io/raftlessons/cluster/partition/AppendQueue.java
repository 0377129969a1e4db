package io.raftlessons.cluster.partition;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The records that wait, in order, for room in the leader's log. If the leader refused them, their
 * senders would use the link to repeat them, and the log would get room even later.
 *
 * <p>The loop {@code log} owns this object's state.
 */
final class AppendQueue {
  static final int MAX_RECORDS = 8192;

  /** The memory that the queues of all partitions of a node share. */
  static final class Memory {
    private final LongSupplier limitBytes;

    /** The size of all waiting records. The first records of queues may exceed the limit. */
    private long usedBytes;

    Memory(LongSupplier limitBytes) {
      this.limitBytes = limitBytes;
    }
  }

  private record Waiting(ByteString record, CompletableFuture<byte[]> answer) {}

  private final Tenure tenure;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private final Memory memory;

  /**
   * @param tenure takes over the caller of each appended record
   */
  AppendQueue(Tenure tenure, Memory memory) {
    this.memory = memory;
    this.tenure = tenure;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Adds a record, or fails its caller if the queue is full. */
  void add(ByteString record, CompletableFuture<byte[]> answer) {
    // An empty queue takes any record, so that a stalled partition cannot block the others.
    boolean fits =
        waiting.isEmpty() || memory.usedBytes + record.size() <= memory.limitBytes.getAsLong();
    if (!fits || waiting.size() >= MAX_RECORDS) {
      answer.completeExceptionally(
          new CallException(Outcome.BUSY, "too many records wait for the log of the partition"));
    } else {
      waiting.add(new Waiting(record, answer));
      memory.usedBytes += record.size();
    }
  }

  /**
   * Appends records until the log is full.
   *
   * @param log appends a record and returns its LSN; returns empty if it has no room
   */
  void drainTo(Function<ByteString, OptionalLong> log) {
    while (!waiting.isEmpty()) {
      OptionalLong lsn = log.apply(waiting.element().record());
      if (lsn.isEmpty()) {
        return;
      }
      tenure.appended(lsn.getAsLong(), remove());
    }
  }

  /** Fails the callers of all waiting records, because this node does not lead. */
  void refuseAll() {
    while (!waiting.isEmpty()) {
      remove()
          .completeExceptionally(
              new CallException(Outcome.NOT_DONE, "this node does not lead the partition"));
    }
  }

  private CompletableFuture<byte[]> remove() {
    Waiting first = waiting.remove();
    memory.usedBytes -= first.record().size();
    return first.answer();
  }
}
