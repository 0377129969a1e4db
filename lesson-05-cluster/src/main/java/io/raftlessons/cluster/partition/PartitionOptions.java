package io.raftlessons.cluster.partition;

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
 * @param snapshotInterval how many records the partitions apply between two snapshots
 */
public record PartitionOptions(
    int count,
    LogConfig log,
    LogParts parts,
    KeyValueMachine.Limits limits,
    Duration keyRetention,
    long leaseNanos,
    Duration maxStaleness,
    long snapshotInterval) {}
