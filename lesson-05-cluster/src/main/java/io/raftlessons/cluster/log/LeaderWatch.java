package io.raftlessons.cluster.log;

/** The timer after which a node opens a segment, because it hears no leader. */
public interface LeaderWatch {
  /** Notes that the leader was heard, or that an attempt of this node has ended. */
  void restart(long now);

  /**
   * Notes a message by which another node opens a segment. The timer restarts, so that the other
   * node has time to finish, but only once for each attempt: that node may crash before it leads.
   *
   * @param attempt names the sender, the segment and the step of the opening. A repeated message
   *     has the same text
   */
  void attemptHeard(long now, String attempt);

  /**
   * Returns whether this node must open a segment, because it has waited for the delay. A node that
   * lacks committed records waits twice as long, so that a node with all records usually opens the
   * segment first.
   *
   * @param behind whether this node lacks committed records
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
