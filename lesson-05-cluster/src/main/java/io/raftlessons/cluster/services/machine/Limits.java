package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.wire.Usage;
import java.time.Duration;

/**
 * The limits for all partitions together. All replicas must have the same ones. All limits are at
 * least 1.
 *
 * @param maxMessageBytes the longest input of an invocation
 * @param maxKeyLength the most characters of the key of an object or workflow, and of an
 *     idempotency key
 * @param maxObjectBytes the most bytes of state and promises of one object or workflow, with 32
 *     added for each entry
 * @param maxStateBytes the most bytes of state and promises of all objects and workflows, with
 *     their keys and 128 added for each object. From version {@link #RETAINING} on, finished
 *     workflows do not count, and with {@link Rule#WORKFLOW_ROOM} no workflow does
 * @param maxJournalEntries the most journal entries of one invocation
 * @param maxJournalBytes the total size of the journals of all invocations that have not ended. See
 *     {@link JournalRoom} for who may use how much of it
 * @param maxOutputBytes the total size of the outputs that are kept. Beyond it, the outputs that
 *     would expire first are deleted early, but their keys stay
 * @param maxDeployments the most registered deployments
 * @param outputRetentionMillis how long the id and the output of an ended invocation are kept, in
 *     log time
 * @param keyedRetentionMillis the same for invocations with an idempotency key and for workflows,
 *     until a record names the retention of the cluster
 * @param inputTimeoutMillis the shortest time limit for the next part of a long input, in log time.
 *     Below rule level 0.8, it is the limit for the whole input
 * @param maxKeys the most idempotency keys and workflows, even if the heap has room for more
 * @param earlier the lower limits that apply before version {@link #RAISED}
 */
public record Limits(
    int maxMessageBytes,
    int maxKeyLength,
    int maxObjectBytes,
    long maxStateBytes,
    int maxJournalEntries,
    long maxJournalBytes,
    long maxOutputBytes,
    int maxDeployments,
    long outputRetentionMillis,
    long keyedRetentionMillis,
    long inputTimeoutMillis,
    long maxKeys,
    Earlier earlier) {
  /** The limits of one object and one journal for records below rule level 0.17. */
  public record Earlier(int maxObjectBytes, int maxJournalEntries) {
    /** The limits of those levels. Their stored records must replay with the same numbers. */
    public static final Earlier RELEASED = new Earlier(1 << 20, 10_000);
  }

  /** The longest retention of a handler. A longer one in a manifest counts as this one. */
  public static final Duration LONGEST_RETENTION = Duration.ofDays(365);

  /**
   * The version of the limits with which a new cluster begins. Version 0 has no limits for the
   * length of keys and for the state of all objects, and keeps twice as many outputs. For the other
   * rules of version 2, see {@link io.raftlessons.cluster.log.Rules}.
   */
  public static final int NEWEST = 2;

  /**
   * The version of the limits after a record with {@link Rule#RAISES_LIMITS}. The state keeps this
   * version, because the next leader may not have learned the cluster's rule level yet, and its
   * records must not end the calls that have outgrown the earlier limits.
   */
  static final int RAISED = 3;

  /**
   * The version of the limits after a record of rule level 0.20. The state keeps this version for
   * the same reason as {@link #RAISED}: a record with earlier rules would delete retained state.
   */
  static final int RETAINING = 4;

  /**
   * The most bytes of an input or of messages of a service in one command of the log. More bytes
   * follow in further commands, so that they do not delay heartbeats.
   */
  public static final int PART_BYTES = 1 << 20;

  public Limits {
    atLeastOne("maxMessageBytes", maxMessageBytes);
    atLeastOne("maxKeyLength", maxKeyLength);
    atLeastOne("maxObjectBytes", maxObjectBytes);
    atLeastOne("maxStateBytes", maxStateBytes);
    atLeastOne("maxJournalEntries", maxJournalEntries);
    atLeastOne("maxJournalBytes", maxJournalBytes);
    atLeastOne("maxOutputBytes", maxOutputBytes);
    atLeastOne("maxDeployments", maxDeployments);
    atLeastOne("outputRetentionMillis", outputRetentionMillis);
    atLeastOne("keyedRetentionMillis", keyedRetentionMillis);
    atLeastOne("inputTimeoutMillis", inputTimeoutMillis);
    atLeastOne("maxKeys", maxKeys);
  }

  /** Creates limits with a minute for inputs, and with as many keys as the heap has room for. */
  public Limits(
      int maxMessageBytes,
      int maxKeyLength,
      int maxObjectBytes,
      long maxStateBytes,
      int maxJournalEntries,
      long maxJournalBytes,
      long maxOutputBytes,
      int maxDeployments,
      long outputRetentionMillis,
      long keyedRetentionMillis) {
    this(
        maxMessageBytes,
        maxKeyLength,
        maxObjectBytes,
        maxStateBytes,
        maxJournalEntries,
        maxJournalBytes,
        maxOutputBytes,
        maxDeployments,
        outputRetentionMillis,
        keyedRetentionMillis,
        60_000,
        Long.MAX_VALUE,
        Earlier.RELEASED);
  }

  /**
   * Returns the default limits: 32 MiB for an input, 4 MiB for the state of an object, 1 024
   * characters for a key; 48 MiB for the state of all objects; 50 000 entries in a journal, 64 MiB
   * in all journals; 32 MiB of outputs; 1 000 deployments; 10 minutes, and one day with a key.
   */
  public static Limits defaults() {
    return new Limits(
        FrameDecoder.MAX_CONTENT_BYTES,
        1 << 10,
        4 << 20,
        MemoryBudget.OBJECTS,
        50_000,
        MemoryBudget.JOURNALS,
        MemoryBudget.OUTPUTS,
        1_000,
        Duration.ofMinutes(10).toMillis(),
        Duration.ofDays(1).toMillis());
  }

  /**
   * Returns these limits for nodes with another heap than the base heap. The limits for all
   * objects, journals and outputs grow with the heap.
   *
   * @param mebibytes the smallest heap of all nodes
   */
  Limits forHeap(long mebibytes) {
    double factor = MemoryBudget.growth(mebibytes);
    return new Limits(
        maxMessageBytes,
        maxKeyLength,
        maxObjectBytes,
        (long) (maxStateBytes * factor),
        maxJournalEntries,
        (long) (maxJournalBytes * factor),
        (long) (maxOutputBytes * factor),
        maxDeployments,
        outputRetentionMillis,
        keyedRetentionMillis,
        inputTimeoutMillis,
        maxKeys,
        earlier);
  }

  /**
   * Returns how much the state of all finished workflows may take before clients can start no
   * further workflow, in bytes. Only records without {@link Rule#WORKFLOW_ROOM} have this limit.
   */
  long maxFinishedBytes() {
    return maxStateBytes - maxStateBytes / 4;
  }

  /**
   * Returns the heap that the state of all workflows should get, in bytes. By default, that is
   * about what the largest automatic heap has to spare.
   */
  public long wantedWorkflowBytes() {
    return 2 * maxStateBytes - maxStateBytes / 8;
  }

  /** Returns the limit for the state in one partition, if the others have this many bytes. */
  long stateShare(int partitions, long othersBytes) {
    return part(maxStateBytes, partitions, othersBytes);
  }

  /**
   * Returns how many {@link EvictedIds} one partition remembers. All partitions together get a
   * sixteenth of the size of the outputs' room. All replicas must compute the same.
   */
  long maxEvictedIds(int partitions) {
    return maxOutputBytes / 16 / KeyTable.KEY_BYTES / Math.max(1, partitions);
  }

  /**
   * The limits of one partition for one command, in bytes.
   *
   * @param messages the size of this partition's journals at which calls and signals for other
   *     partitions are refused
   * @param clients the size of this partition's journals at which the calls of clients are refused
   * @param pinned the limit for the outputs that must not be deleted yet
   * @param histories the limit for the journals of ended invocations
   * @param spared the number of outputs that stay even if they exceed the limit
   */
  record Share(
      long journals,
      long outputs,
      long messages,
      long clients,
      long pinned,
      long histories,
      int spared) {
    /** Returns the limits for a cluster that needs most of the outputs' room for its data. */
    Share withFewOutputs() {
      return new Share(journals, outputs / 4, messages, clients, pinned, histories, spared);
    }

    /**
     * Returns the limits for the heap that the cluster has left for ended invocations. Their
     * outputs get four fifths of it, and their journals the rest.
     */
    Share within(Room room, int partitions, Usage others) {
      long fifth = room.getOutputBytes() / 5;
      return new Share(
          journals,
          Math.min(outputs, part(4 * fifth, partitions, others.getOutputs())),
          messages,
          clients,
          Math.min(pinned, part(room.getPinnedBytes() / 5 * 4, partitions, others.getPinned())),
          part(fifth, partitions, others.getHistories()),
          room.getShrinkOutputs() ? 0 : spared);
    }
  }

  /** Returns what the other partitions leave of a limit, but at least an equal part. */
  private static long part(long limit, int partitions, long others) {
    return Math.max(limit / partitions, limit - others);
  }

  /**
   * Returns the limits of one partition. It may use what the others leave, and always an equal
   * part, of which clients get a third. Messages for other partitions get no such part, because
   * their receiver cannot refuse them.
   */
  Share share(int partitions, Usage others) {
    long journals = maxJournalBytes - others.getJournals() - others.getOutboxes();
    return new Share(
        Math.max(maxJournalBytes / partitions, journals),
        part(maxOutputBytes, partitions, others.getOutputs()),
        journals,
        Math.max(maxJournalBytes / 3 / partitions, journals - maxJournalBytes / 4),
        part(maxOutputBytes, partitions, others.getPinned()),
        Long.MAX_VALUE,
        1);
  }

  private static void atLeastOne(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " is " + value + ", but must be at least 1");
    }
  }
}
