package io.raftlessons.cluster.log;

/**
 * The timer after which a node opens a segment, because it hears no leader. Its times are those of
 * {@link LogStep#runningTime}, so a pause of this node does not count.
 */
public interface LeaderWatch {
  /** Notes that the leader was heard, or that an attempt of this node has ended. */
  void restart(long now);

  /**
   * Notes a message by which another node opens a segment. That node should get time to finish.
   *
   * <p>A node that is stuck in its attempt must never keep this node waiting for ever.
   *
   * <p>An implementation can use the fields {@code waitsSince}, the time at which this node began
   * to wait, and {@code lastAttempt}, the newest attempt that it has heard of.
   *
   * @param attempt names the sender, the segment and the step of the opening. A repeated message
   *     has the same text
   */
  void attemptHeard(long now, String attempt);

  /**
   * Returns whether this node has waited long enough for a leader, and must open a segment itself.
   * A node that is behind waits twice the delay, so that a node with all records usually comes
   * first.
   *
   * <p>A node must never wait without a limit.
   *
   * <p>An implementation can use the field {@code waitsSince} and {@code delay.nanos()}.
   *
   * @param behind whether this node lacks committed records, or has another reason to let other
   *     nodes go first
   */
  boolean mustOpen(long now, boolean behind);

  /** Creates the timer: {@code ReferenceLeaderWatch::new} or a student's constructor. */
  interface Factory {
    /**
     * @param delay how long to wait; shared by all partitions of this node
     * @param now the time at which the node starts
     */
    LeaderWatch create(OpeningDelay delay, long now);
  }
}
