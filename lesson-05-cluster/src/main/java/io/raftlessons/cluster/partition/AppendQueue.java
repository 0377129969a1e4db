package io.raftlessons.cluster.partition;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The records that wait, in order, for room in the leader's log. If the leader refused them, their
 * senders would use the link to repeat them, and the log would get room even later.
 *
 * <p>The loop {@code log} owns this object's state.
 */
final class AppendQueue {
  static final int MAX_RECORDS = 8192;
  static final long MAX_BYTES = 32L << 20;

  private record Waiting(ByteString record, CompletableFuture<byte[]> answer) {}

  private final Tenure tenure;
  private final Queue<Waiting> waiting = new ArrayDeque<>();

  /** The total size of the waiting records. */
  private long bytes;

  /**
   * @param tenure takes over the caller of each appended record
   */
  AppendQueue(Tenure tenure) {
    this.tenure = tenure;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Adds a record, or fails its caller if the queue is full. */
  void add(ByteString record, CompletableFuture<byte[]> answer) {
    if (waiting.size() >= MAX_RECORDS || bytes + record.size() > MAX_BYTES) {
      answer.completeExceptionally(
          new CallException(Outcome.BUSY, "too many records wait for the log of the partition"));
    } else {
      waiting.add(new Waiting(record, answer));
      bytes += record.size();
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
    bytes -= first.record().size();
    return first.answer();
  }
}
