package io.raftlessons.replication;

import io.raftlessons.runtime.Transport;

/**
 * The limits of replication. All sizes are serialized bytes.
 *
 * @param maxAppendBytes the most bytes of entries in one AppendEntries message. A single larger
 *     entry is still sent
 * @param maxInflightMessages how many AppendEntries messages with entries may wait for a follower's
 *     answer
 * @param maxInflightBytes how many bytes of entries may wait for a follower's answer
 * @param maxUncommittedBytes how many uncommitted bytes a leader accepts before it refuses commands
 *     as "busy". A single entry is always accepted. The same limit applies to committed commands
 *     that the leader's state machine has not taken yet
 * @param maxEntryBytes the largest command. A server uses a lower limit if its transport or its log
 *     store requires one
 * @param maxCachedBytes how many bytes of the newest entries stay in memory while a follower or the
 *     state machine needs them. The number of these entries is limited too, to one for each 100
 *     bytes, because small entries take more memory than their data
 * @param maxApplyBytes how many bytes of entries the state machine gets before it must report what
 *     it has applied
 */
public record ReplicationConfig(
    int maxAppendBytes,
    int maxInflightMessages,
    int maxInflightBytes,
    int maxUncommittedBytes,
    int maxEntryBytes,
    int maxCachedBytes,
    int maxApplyBytes) {

  /** Bytes of a stored entry besides the command: index, term, time and lengths. */
  private static final int ENTRY_OVERHEAD = 64;

  /**
   * Bytes of a message with one entry besides the command: the entry's overhead and two server ids.
   */
  private static final int MESSAGE_OVERHEAD = 512;

  public ReplicationConfig {
    positive("maxAppendBytes", maxAppendBytes);
    positive("maxInflightMessages", maxInflightMessages);
    positive("maxInflightBytes", maxInflightBytes);
    positive("maxUncommittedBytes", maxUncommittedBytes);
    positive("maxEntryBytes", maxEntryBytes);
    positive("maxCachedBytes", maxCachedBytes);
    positive("maxApplyBytes", maxApplyBytes);
    if (maxEntryBytes > 2 * 1024 * 1024) {
      throw new IllegalArgumentException("maxEntryBytes must be at most 2 MiB: " + maxEntryBytes);
    }
  }

  /** Returns the default limits, which are meant for a server with a heap of 256 MiB. */
  public static ReplicationConfig defaults() {
    int mib = 1024 * 1024;
    return new ReplicationConfig(
        256 * 1024, 64, 4 * mib, 16 * mib, mib + 64 * 1024, 32 * mib, 4 * mib);
  }

  /**
   * Returns these limits, lowered where a message or the log store could not hold an entry. Without
   * this, a leader could accept a command that it cannot send, and then it could not commit
   * anything more.
   *
   * @throws IllegalArgumentException if there is no room for any command
   */
  public ReplicationConfig fitTo(Transport transport, LogStore store) {
    int message = transport.demands().maxMessageBytes() - MESSAGE_OVERHEAD;
    int entry = Math.min(message, store.maxEntryBytes() - ENTRY_OVERHEAD);
    if (entry <= 0) {
      throw new IllegalArgumentException(
          "no command fits: a message holds at most "
              + transport.demands().maxMessageBytes()
              + " bytes, and an entry of the log store at most "
              + store.maxEntryBytes());
    }
    return new ReplicationConfig(
        // In a message, a small entry takes up to a sixth more space than its own size.
        Math.min(maxAppendBytes, Math.max(1, message / 4 * 3)),
        maxInflightMessages,
        maxInflightBytes,
        maxUncommittedBytes,
        Math.min(maxEntryBytes, entry),
        maxCachedBytes,
        maxApplyBytes);
  }

  private static void positive(String name, int value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + " must be positive, it is " + value);
    }
  }
}
