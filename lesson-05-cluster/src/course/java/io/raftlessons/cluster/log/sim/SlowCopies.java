package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells from the messages and the chains of a run whether a writer may take a node for too slow.
 * Only such a node may wait long for a new segment; a node that has had an outage may not.
 */
final class SlowCopies {
  /**
   * After how many election timeouts without an answer an outage is certain. A writer needs only
   * one, but a delayed answer may still reach the writer during the silence.
   */
  private static final int OUTAGE_TIMEOUTS = 3;

  /** The exchange between a writer and one node that has answered it. */
  private static final class Exchange {
    /** When the writer or the node sent its latest message. */
    long sentAt;

    /** How long the writer has been running and sending since the node's latest answer. */
    long unansweredNanos;

    boolean hadOutage;
  }

  private final LogConfig config;

  /** The exchanges, by the id of the segment and the name of the node. */
  private final Map<String, Exchange> exchanges = new TreeMap<>();

  /** The segments that have been in a chain, by partition and epoch. */
  private final Map<Integer, TreeMap<Long, Segment>> segments = new TreeMap<>();

  SlowCopies(LogConfig config) {
    this.config = config;
  }

  void sent(Envelope envelope, long now) {
    SegmentMessage message = envelope.getSegmentMessage();
    if (message.hasStored()) {
      Exchange exchange =
          exchanges.computeIfAbsent(
              key(message.getSegment(), envelope.getFrom()), first -> new Exchange());
      exchange.sentAt = now;
      exchange.unansweredNanos = 0;
    } else if (message.hasStore()) {
      Exchange exchange = exchanges.get(key(message.getSegment(), envelope.getTo()));
      if (exchange != null) {
        // A longer interval means that the writer was paused, which is no outage of the node.
        exchange.unansweredNanos += Math.min(now - exchange.sentAt, 2 * config.heartbeatNanos());
        exchange.sentAt = now;
        exchange.hadOutage |=
            exchange.unansweredNanos > OUTAGE_TIMEOUTS * config.electionTimeoutNanos();
      }
    }
  }

  void joinedChain(int partition, Segment segment) {
    segments.computeIfAbsent(partition, first -> new TreeMap<>()).put(segment.epoch(), segment);
  }

  /**
   * Returns whether a node that lags in the last segment may count as too slow. The node must have
   * fallen behind without an outage, or have missed two openings of the same writer in a row.
   */
  boolean mayBeTooSlow(int partition, Segment last, String node) {
    if (last.disks().containsKey(node)) {
      Exchange exchange = exchanges.get(key(last.id(), node));
      return exchange == null || !exchange.hadOutage; // The writer sends itself no message.
    }
    Map.Entry<Long, Segment> before =
        segments.getOrDefault(partition, new TreeMap<>()).lowerEntry(last.epoch());
    return before != null
        && before.getValue().writer().equals(last.writer())
        && !before.getValue().disks().containsKey(node);
  }

  private static String key(String segment, String node) {
    return segment + "/" + node;
  }
}
