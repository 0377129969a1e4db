package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.runtime.EventLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.function.LongSupplier;

/**
 * Knows how many idempotency keys the cluster has room for, and how long they stay. Nobody can
 * delete a key before its time, so keys have a room of their own and never fill that of the data.
 * Thread-safe.
 */
public final class KeyCapacity {
  /** The key under which the Raft group stores the retention of each node in milliseconds. */
  public static final String RETENTIONS = "/retentions";

  /** The most room that keys get, if the data leaves enough. */
  private static final double LARGEST_SHARE = 0.3;

  /** How full the cluster may become through keys. */
  private static final double FULLEST = 0.95;

  private final long ownRetentionMillis;
  private final MemberValues retentions;
  private final LongSupplier keys;
  private final long maxKeys;

  /**
   * @param retention the setting of this node
   * @param keys returns the number of keys; called by any thread
   * @param maxKeys the most keys, even if the heap has room for more
   */
  public KeyCapacity(String node, Duration retention, LongSupplier keys, long maxKeys) {
    this.maxKeys = maxKeys;
    ownRetentionMillis = retention.toMillis();
    retentions = new MemberValues(RETENTIONS, all -> all.put(node, ownRetentionMillis));
    this.keys = keys;
  }

  public void retentionsChanged(String value) {
    retentions.changed(value);
  }

  void publish(Metadata group, EventLoop loop) {
    retentions.publish(group, loop);
  }

  /**
   * Returns the longest retention of all members, in milliseconds. So a wrong setting of one node
   * cannot delete keys.
   */
  long retention(Collection<String> members) {
    long longest = ownRetentionMillis;
    for (String member : members) {
      longest = Math.max(longest, retentions.published().getOrDefault(member, 0L));
    }
    return longest;
  }

  long count() {
    return keys.getAsLong();
  }

  /**
   * Returns how many keys the cluster accepts.
   *
   * @param room the bytes of data for which the cluster has room
   * @param data the bytes of data that it has
   */
  long limit(long room, long data) {
    double share = MemoryBudget.KEY_SHARE + Math.max(0, FULLEST - (double) data / room);
    long fitting = (long) (room * Math.min(share, LARGEST_SHARE) / KeyTable.KEY_BYTES);
    return Math.max(1, Math.min(fitting, maxKeys));
  }

  /** Returns the bytes that the keys take from this room for data. */
  long bytesTakenFrom(long room) {
    return Math.max(0, count() * KeyTable.KEY_BYTES - (long) (room * MemoryBudget.KEY_SHARE));
  }
}
