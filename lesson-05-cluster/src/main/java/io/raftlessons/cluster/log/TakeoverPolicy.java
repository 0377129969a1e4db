package io.raftlessons.cluster.log;

/**
 * Decides when a node that does not lead opens a segment, and whether the node may abandon that
 * attempt (SW-1 to SW-3, SW-5). All times are those of {@link LogStep#runningTime}.
 */
final class TakeoverPolicy {
  private final String self;
  private final LeaderWatch watch;

  /** The id of the last segment whose writer has asked this node to take over; "" if none has. */
  private String handedOver = "";

  /** Whether the current attempt to open a segment has sealed a copy. */
  private boolean hasSealed;

  /** The chain version at which this node last yielded to the writer's attempt; -1 if never. */
  private long yieldedAtVersion = -1;

  /**
   * The chain version at which this node last began an attempt or handed over; -1 if never. At this
   * version, the node opens a further segment only when its timer expires.
   */
  private long triedAtOnce = -1;

  /** Whether this node is leaving, and takes the partition from no other node unasked. */
  private boolean declines;

  TakeoverPolicy(String self, LeaderWatch watch) {
    this.self = self;
    this.watch = watch;
  }

  /**
   * Returns whether this voter must begin an attempt to open a segment now.
   *
   * @param isSecondChoice whether this node lacks committed records, has worse links than another,
   *     or expects another node to open a segment
   */
  boolean mustOpen(long now, Chain chain, HomeReturn homeReturn, boolean isSecondChoice) {
    String first = chain.last().map(Segment::writer).orElseGet(homeReturn::home);
    if (wasHandedOver(chain) && triedAtOnce < chain.version()) {
      return true; // SW-5: the request has arrived before the chain with its segment
    }
    if (declines && !first.equals(self)) {
      return false; // This node would depose its own successor, and then leave.
    }
    if (homeReturn.waitsForHome(now, chain)) {
      // The timers of all nodes expire while Raft elects its first leader. That leader learns the
      // chain first, and would take all partitions.
      return false;
    }
    boolean atOnce = first.equals(self) && triedAtOnce < chain.version(); // SW-2, SW-3
    return atOnce || watch.mustOpen(now, isSecondChoice); // SW-1
  }

  /** Starts the wait for a silent leader again. */
  void restartTimer(long now) {
    watch.restart(now);
  }

  /** Notes a message by which another node opens a segment; see {@link LeaderWatch}. */
  void attemptHeard(long now, String attempt) {
    watch.attemptHeard(now, attempt);
  }

  /** Notes that the writer of a segment has asked this node to take over (SW-5). */
  void onTakeOver(String segment) {
    handedOver = segment;
  }

  /** Returns whether the writer of the last segment has asked this node to take over. */
  boolean wasHandedOver(Chain chain) {
    return chain.isLast(handedOver);
  }

  /** Notes that this node has handed over. Its successor gets time to open a segment. */
  void onHandOver(long now, Chain chain) {
    watch.restart(now);
    triedAtOnce = chain.version();
  }

  /** Notes that this node begins an attempt to open a segment. */
  void onAttemptBegun(Chain chain) {
    triedAtOnce = chain.version();
    hasSealed = false;
  }

  /** Notes that the current attempt has sealed a copy. */
  void onCopySealed() {
    hasSealed = true;
  }

  /** Returns whether the leader could continue if this node abandoned its attempt (SW-1). */
  boolean mayAbandon(Chain chain) {
    return !hasSealed && !wasHandedOver(chain);
  }

  /**
   * Returns whether this node may yield to an attempt of the writer. The node yields only once for
   * each chain, because the writer's attempt may never succeed (SW-1).
   */
  boolean mayYield(Chain chain) {
    return yieldedAtVersion < chain.version();
  }

  /** Notes that this node has abandoned its attempt in favor of the writer's attempt. */
  void onYielded(long now, Chain chain) {
    yieldedAtVersion = chain.version();
    watch.restart(now);
  }

  /** Sets whether this node is leaving, so that it takes over only on request. */
  void decline(boolean isLeaving) {
    declines = isLeaving;
  }

  boolean declines() {
    return declines;
  }
}
