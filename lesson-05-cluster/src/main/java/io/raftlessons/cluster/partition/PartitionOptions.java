package io.raftlessons.cluster.partition;

import io.raftlessons.cluster.forward.SendWindows;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import java.time.Duration;

/**
 * The settings of a node's partitions. All nodes must have the same ones.
 *
 * @param count how many partitions there are
 * @param limits the limits of the state machine of each partition
 * @param keyRetention how long idempotency keys stay; the longest time of all members applies
 * @param leaseNanos how long a leader may answer reads by lease without asking the other nodes
 *     again
 * @param maxStaleness how old the answer to a stale read may be
 * @param snapshotInterval how much the logs grow between two snapshots
 * @param windows how many bytes of calls a node sends to a leader before it waits for answers
 */
public record PartitionOptions(
    int count,
    LogConfig log,
    LogParts parts,
    KeyValueMachine.Limits limits,
    Duration keyRetention,
    long leaseNanos,
    Duration maxStaleness,
    SnapshotInterval snapshotInterval,
    SendWindows.Sizes windows) {
  /** Creates settings with the default windows, and a snapshot after a fixed number of records. */
  public PartitionOptions(
      int count,
      LogConfig log,
      LogParts parts,
      KeyValueMachine.Limits limits,
      Duration keyRetention,
      long leaseNanos,
      Duration maxStaleness,
      long snapshotInterval) {
    this(
        count,
        log,
        parts,
        limits,
        keyRetention,
        leaseNanos,
        maxStaleness,
        new SnapshotInterval(snapshotInterval, false),
        SendWindows.Sizes.DEFAULT);
  }

  /** Returns these settings with other windows. */
  public PartitionOptions withWindows(SendWindows.Sizes sizes) {
    return new PartitionOptions(
        count, log, parts, limits, keyRetention, leaseNanos, maxStaleness, snapshotInterval, sizes);
  }
}
