package io.raftlessons.cluster.log;

/**
 * The settings of the partitions' logs. All nodes must have the same ones.
 *
 * @param electionTimeoutNanos how long a node waits for its leader before it opens a new segment;
 *     the exact time is random, up to twice as long
 * @param heartbeatNanos a writer sends a heartbeat to a node if it has sent nothing for this long.
 *     An idle writer checks this only once in twice this time
 * @param graceNanos how long a new segment waits at least for the slower nodes to store its first
 *     records. For a {@linkplain LogStep#isResponsive responsive} node it waits an election timeout
 * @param maxUncommittedRecords how many records may wait for their commit
 * @param maxUncommittedBytes the size of the uncommitted records at which a writer accepts no more.
 *     The writer keeps as many bytes of committed records for slow nodes
 * @param maxMessageBytes the size of the largest record, and of all records in one message
 * @param minCopies minimum number of nodes that must store a record, even if fewer are a majority
 * @param homeWaitNanos how long the other nodes leave a new log to its home node, which may still
 *     be starting. The time begins when Raft has first answered them
 */
public record LogConfig(
    long electionTimeoutNanos,
    long heartbeatNanos,
    long graceNanos,
    int maxUncommittedRecords,
    int maxUncommittedBytes,
    int maxMessageBytes,
    int minCopies,
    long homeWaitNanos) {
  /** Creates settings for nodes that start at the same moment, and need not wait for each other. */
  public LogConfig(
      long electionTimeoutNanos,
      long heartbeatNanos,
      long graceNanos,
      int maxUncommittedRecords,
      int maxUncommittedBytes,
      int maxMessageBytes,
      int minCopies) {
    this(
        electionTimeoutNanos,
        heartbeatNanos,
        graceNanos,
        maxUncommittedRecords,
        maxUncommittedBytes,
        maxMessageBytes,
        minCopies,
        0);
  }

  /** Returns the settings that fit to the default timeouts of Raft. */
  public static LogConfig defaults() {
    return new LogConfig(300_000_000, 60_000_000, 50_000_000, 1_024, 4 << 20, 2 << 20, 1);
  }
}
