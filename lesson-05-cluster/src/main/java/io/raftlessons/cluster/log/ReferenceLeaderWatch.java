package io.raftlessons.cluster.log;

/**
 * The timer of a node that does not lead. Rule SW-1 in {@code docs/reference/figure2.md} describes
 * it.
 */
public class ReferenceLeaderWatch implements LeaderWatch {
  protected final OpeningDelay delay;

  /** When this node began to wait. */
  protected long waitsSince;

  /** The newest attempt of another node to open a segment; "" if there was none. */
  protected String lastAttempt = "";

  public ReferenceLeaderWatch(OpeningDelay delay, long now) {
    this.delay = delay;
    waitsSince = now;
  }

  @Override
  public void restart(long now) {
    waitsSince = now;
  }

  /**
   * Gives the other node time to finish, but only once, because that node may crash before it
   * finishes. If this node waited for it, the partition would accept no records until an operator
   * helps.
   */
  @Override
  public void attemptHeard(long now, String attempt) {
    if (!attempt.equals(lastAttempt)) {
      waitsSince = now;
      lastAttempt = attempt;
    }
  }

  /**
   * Returns whether the delay is over. A node that lacks committed records waits twice as long, so
   * that a node with all records usually opens the segment first.
   */
  @Override
  public boolean mustOpen(long now, boolean behind) {
    return now - waitsSince >= (behind ? 2 * delay.nanos() : delay.nanos());
  }
}
