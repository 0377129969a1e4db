package io.raftlessons.cluster.log.driver;

import io.raftlessons.cluster.log.Segment;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reports when a copy of one partition stops or begins to count. Each node reports its own copy,
 * and the leader reports all copies. A copy that does not count for a long time is reported once
 * more, with the reason that holds then.
 */
final class CopyReporter {
  /**
   * After this time, a copy that still does not count is reported again. The time is shorter than
   * the minute after which {@code doctor} refers to the log.
   */
  private static final long REMINDER_NANOS = 45_000_000_000L;

  private static final long REMINDED = Long.MAX_VALUE;

  private final LogNode.Identity self;
  private final int partition;
  private final long electionTimeoutNanos;
  private final PeerContacts peers;
  private final Consumer<String> log;

  /** The nodes whose copies were reported as not counting, each with the time of its reminder. */
  private final Map<String, Long> missing = new TreeMap<>();

  CopyReporter(
      LogNode.Identity self,
      int partition,
      long electionTimeoutNanos,
      PeerContacts peers,
      Consumer<String> log) {
    this.self = self;
    this.partition = partition;
    this.electionTimeoutNanos = electionTimeoutNanos;
    this.peers = peers;
    this.log = log;
  }

  /**
   * Reports the changes since the last call.
   *
   * @param last the last segment of the partition
   * @param now the time of the {@link RunningClock}
   */
  void report(Segment last, Collection<String> voters, long now) {
    boolean isWriter = last.writer().equals(self.node());
    missing.keySet().removeIf(node -> !voters.contains(node) || !(isWriter || isSelf(node)));
    for (String node : voters) {
      if (isWriter || isSelf(node)) {
        report(last, node, now);
      }
    }
  }

  private void report(Segment last, String node, long now) {
    Long remindAt = missing.get(node);
    if (isSelf(node) ? last.isOn(node, self.disk()) : last.disks().containsKey(node)) {
      if (remindAt != null) {
        missing.remove(node);
        write(node, "counts: " + last.writer() + " has opened a segment that includes it");
      }
    } else if (remindAt == null) {
      missing.put(node, now + REMINDER_NANOS);
      write(node, "does not count: " + reason(last, node, now));
    } else if (now >= remindAt) {
      missing.put(node, REMINDED);
      write(
          node,
          String.format(
              Locale.ROOT,
              "still does not count: %s. Check the network and the disk of %s. If they are only slow,"
                  + " raise election-timeout, which is %d ms",
              reason(last, node, now),
              node,
              millis(electionTimeoutNanos)));
    }
  }

  private String reason(Segment last, String node, long now) {
    if (last.disks().containsKey(node)) {
      return "the segment was opened with another disk of " + node;
    }
    String peer = isSelf(node) ? last.writer() : node;
    long unanswered = peers.unansweredFor(peer, now);
    if (unanswered >= electionTimeoutNanos) {
      return String.format(
          Locale.ROOT, "no message has come from %s for %d ms", peer, millis(unanswered));
    }
    String late =
        "%s did not confirm in time that it stores the segment that %s has opened"
            .formatted(node, last.writer());
    OptionalLong roundTrip = peers.roundTrip(peer);
    return isSelf(node) || roundTrip.isEmpty()
        ? late + ", or was not a voter yet"
        : late + "; its last answer took " + millis(roundTrip.getAsLong()) + " ms";
  }

  private void write(String node, String text) {
    log.accept(
        String.format(
            Locale.ROOT,
            "%s: the copy of partition %d on %s %s",
            self.node(),
            partition,
            node,
            text));
  }

  private boolean isSelf(String node) {
    return node.equals(self.node());
  }

  private static long millis(long nanos) {
    return nanos / 1_000_000;
  }
}
