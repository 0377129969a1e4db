package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.LogStep;
import io.raftlessons.cluster.log.PartitionLog;
import io.raftlessons.wire.SegmentMessage;
import java.util.Locale;
import java.util.Optional;

/**
 * Checks that one node opens a segment of a partition if it has no reason to wait (SW-1). A check
 * of progress alone would miss a node that waits too long, because another node usually takes over.
 */
final class TimerChecks {
  /** The longest wait in election timeouts: twice the longest delay, and one more for the timer. */
  private static final int LONGEST_WAIT = 5;

  private final SimLogCluster cluster;
  private final PartitionChecks partition;
  private final String node;

  /** When the node last had a reason to wait, in the world's time. */
  private long waitsSince;

  /** The sender, kind and segment of the last request of another node; "" if there was none. */
  private String lastRequest = "";

  /** Whether the node was leading or opening a segment at the last {@link #inspect}. */
  private boolean wasActive = true;

  /** When {@link #inspect} first found the node overdue; empty if it is not overdue. */
  private Optional<Long> overdueAt = Optional.empty();

  /** The total length of the node's pauses at the last {@link #inspect}, in nanoseconds. */
  private long paused;

  TimerChecks(SimLogCluster cluster, PartitionChecks partition, String node) {
    this.cluster = cluster;
    this.partition = partition;
    this.node = node;
  }

  /** Notes a reason to wait, such as a request for the chain or the end of a leadership. */
  void restart() {
    waitsSince = cluster.world().now();
    overdueAt = Optional.empty();
  }

  /** Notes a message for the node's log server. A repeated request is no reason to wait. */
  void heard(String from, SegmentMessage message) {
    if (from.equals(node) || message.hasReadRecords()) {
      return;
    }
    String request = from + " " + message.getBodyCase() + " " + message.getSegment();
    boolean ofLeader = message.hasStore() && cluster.segment(message.getSegment()).hasJoinedChain();
    if (ofLeader || !request.equals(lastRequest)) {
      restart();
    }
    lastRequest = request;
  }

  /** Checks the node. Called on the loop of its log. */
  void inspect(PartitionLog log, LogStep step) {
    long pausedNow = step.now() - step.runningTime();
    waitsSince += pausedNow - paused; // A paused node cannot hear a leader, so it waits longer.
    paused = pausedNow;
    boolean isActive = log.leads() || log.openingSince().isPresent();
    if (isActive || wasActive) {
      restart();
    }
    wasActive = isActive;
    long now = cluster.world().now();
    if (now - waitsSince <= LONGEST_WAIT * cluster.config().electionTimeoutNanos()) {
      return;
    }
    // A node that was paused gets one step in which it can act.
    if (overdueAt.isEmpty()) {
      overdueAt = Optional.of(now);
    } else if (now > overdueAt.get()) {
      throw partition.violation(
          "VotersOpenInTime",
          String.format(
              Locale.ROOT,
              "%s has heard neither a leader nor a new attempt for %d ms, but opens no segment (SW-1)",
              node,
              (now - waitsSince) / 1_000_000));
    }
  }
}
