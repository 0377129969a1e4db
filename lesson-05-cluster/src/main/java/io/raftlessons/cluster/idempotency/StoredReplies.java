package io.raftlessons.cluster.idempotency;

import io.raftlessons.replication.keyvalue.wire.Reply;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replies of built-in services that contain a text, and so do not fit into a {@link KeyTable}.
 * The oldest ones are deleted to make room.
 */
final class StoredReplies {
  /** About what a reply needs in memory in addition to its text. */
  private static final int OVERHEAD = 256;

  /**
   * @param time the log time of the call, in milliseconds
   */
  record Stored(KeyHash key, long time, Reply reply) {
    long heapBytes() {
      return OVERHEAD + (long) reply.getText().length();
    }
  }

  private final TreeMap<KeyHash, Stored> byKey = new TreeMap<>();
  private final TreeSet<Stored> byAge =
      new TreeSet<>(Comparator.comparingLong(Stored::time).thenComparing(Stored::key));
  private long heapBytes;

  @Nullable Reply get(KeyHash key) {
    Stored stored = byKey.get(key);
    return stored == null ? null : stored.reply();
  }

  void put(Stored stored) {
    Stored old = byKey.get(stored.key());
    if (old != null) {
      remove(old);
    }
    byKey.put(stored.key(), stored);
    byAge.add(stored);
    heapBytes += stored.heapBytes();
  }

  /** Deletes the oldest replies, as long as they fulfil a condition. */
  void removeOldestWhile(Predicate<Stored> condition) {
    while (!byAge.isEmpty() && condition.test(byAge.first())) {
      remove(byAge.first());
    }
  }

  private void remove(Stored stored) {
    byKey.remove(stored.key());
    byAge.remove(stored);
    heapBytes -= stored.heapBytes();
  }

  long heapBytes() {
    return heapBytes;
  }

  /** Returns all replies, oldest first. */
  List<Stored> list() {
    return List.copyOf(byAge);
  }
}
