package io.raftlessons.cluster.log;

import com.google.protobuf.ByteString;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.SegmentMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the committed records of a partition in order. It reads them from this node's copies,
 * and those that are missing there from other nodes. At the end of a segment it continues with the
 * next one of the chain (SW-6).
 */
final class PartitionReader {
  private static final long NOTHING = -1;

  /**
   * After this number of election timeouts without a record, this node looks for a snapshot. If the
   * snapshot does not help, the node waits for the same time before it tries another one. Each
   * further pause is twice as long.
   */
  private static final int PATIENCE = 10;

  /** The longest pause after a snapshot, in election timeouts. */
  private static final int LONGEST_PATIENCE = 100;

  private final LogConfig config;
  private final int partition;
  private final String self;
  private final LogServer copies;
  private final Supplier<Chain> chain;
  private final PartitionLog.Listener listener;

  /** The LSN of the next record to deliver. */
  private long next;

  /** The last request for records; null if it was answered. */
  private @Nullable RecordRequest request;

  /** Until when this node sends no further request. */
  private long pauseEnd = Long.MIN_VALUE;

  /** Counts the requests that brought no records. The next request goes to another node. */
  private int misses;

  /**
   * The record that this node has been requesting from other nodes since {@link #wantedSince};
   * {@link #NOTHING} if it has requested none.
   */
  private long wanted = NOTHING;

  private long wantedSince;

  /** When this node may use the next snapshot. */
  private long nextSnapshot = Long.MIN_VALUE;

  /** How long this node waits after the next snapshot, in election timeouts. */
  private int snapshotPause = PATIENCE;

  /** Counts the snapshots that this node has looked for, so that it asks all nodes in turn. */
  private int snapshots;

  /**
   * @param copies this node's log server
   * @param chain returns the newest chain that this node knows
   * @param next the LSN of the first record to deliver
   */
  PartitionReader(
      LogConfig config,
      int partition,
      String self,
      LogServer copies,
      Supplier<Chain> chain,
      PartitionLog.Listener listener,
      long next) {
    this.config = config;
    this.partition = partition;
    this.self = self;
    this.copies = copies;
    this.chain = chain;
    this.listener = listener;
    this.next = next;
  }

  /** Returns the LSN of the next record to deliver. */
  long next() {
    return next;
  }

  /** Sends the next request without a pause, because records may now be found elsewhere. */
  void askAtOnce() {
    pauseEnd = Long.MIN_VALUE;
  }

  /**
   * Delivers the next records if this node has them in memory. Otherwise requests them, unless it
   * still waits for the answer to an earlier request.
   *
   * @param committed the first LSN that is not committed
   */
  void read(LogStep step, long committed) {
    deliverRecent(committed);
    if (!listener.isReady()) {
      wanted = NOTHING;
    } else if (next < committed) {
      if (isMissing(step.runningTime())) {
        useSnapshot(step.now(), nodeWithSnapshot());
      }
      if (!awaitsAnswer(step) && step.now() >= pauseEnd) {
        request(step, committed);
      }
    }
  }

  /** Returns whether the answer to the last request is still needed, and may still arrive. */
  private boolean awaitsAnswer(LogStep step) {
    RecordRequest last = request;
    if (last != null
        && chain.get().segmentAt(next).filter(s -> last.isFor(s.id(), next)).isPresent()) {
      if (last.keepWaiting(step, config)) {
        return true;
      }
      misses++; // The node has not answered, so ask another one.
    }
    request = null;
    return false;
  }

  /**
   * Returns whether no other node has sent the next record for a long time. The nodes with copies
   * may be lost for ever.
   */
  private boolean isMissing(long now) {
    if (chain.get().segmentAt(next).filter(this::isHere).isPresent()) {
      wanted = NOTHING;
      return false;
    }
    if (wanted != next) {
      wanted = next;
      wantedSince = now;
    }
    return now - wantedSince >= PATIENCE * config.electionTimeoutNanos();
  }

  /** Uses a snapshot of a node, unless the last one was too recent. A snapshot can be large. */
  private void useSnapshot(long now, String node) {
    if (now >= nextSnapshot) {
      nextSnapshot = now + snapshotPause * config.electionTimeoutNanos();
      snapshotPause = Math.min(2 * snapshotPause, LONGEST_PATIENCE);
      snapshots++;
      listener.behind(node);
    }
  }

  /** Returns a node that probably has a snapshot, each time another one. */
  private String nodeWithSnapshot() {
    return otherNode(chain.get().last().orElseThrow(), snapshots);
  }

  private void request(LogStep step, long committed) {
    pauseEnd = step.now() + 2 * config.heartbeatNanos();
    Optional<Segment> containing = chain.get().segmentAt(next);
    if (containing.isEmpty()) {
      useSnapshot(step.now(), nodeWithSnapshot());
      return;
    }
    Segment segment = containing.get();
    long end = Math.min(committed, chain.get().endOf(segment));
    request = new RecordRequest(step, source(segment), partition, segment.id(), next, end);
  }

  private void deliverRecent(long committed) {
    while (next < committed && listener.isReady()) {
      Segment segment = chain.get().segmentAt(next).orElse(null);
      List<ByteString> records =
          segment == null
              ? List.of()
              : copies.recent(segment.id(), next, Math.min(committed, chain.get().endOf(segment)));
      if (records.isEmpty()) {
        return;
      }
      askAtOnce();
      deliver(records);
    }
  }

  private void deliver(List<ByteString> records) {
    long first = next;
    next += records.size();
    resetSnapshots();
    listener.committed(first, records);
  }

  private void resetSnapshots() {
    nextSnapshot = Long.MIN_VALUE;
    snapshotPause = PATIENCE;
  }

  /** Returns the node to read from: this node if it has the record, otherwise one after another. */
  private String source(Segment segment) {
    return isHere(segment) ? self : otherNode(segment, misses);
  }

  /** Returns whether this node's copy of a segment has had the next record. */
  private boolean isHere(Segment segment) {
    return copies.copy(segment.id()).filter(copy -> copy.hasReceived(next)).isPresent();
  }

  /**
   * Returns a node with a copy, if possible another one than this node.
   *
   * @param failures how many nodes could not help
   */
  private String otherNode(Segment segment, int failures) {
    List<String> others = others(segment);
    return others.get(failures % others.size());
  }

  private List<String> others(Segment segment) {
    List<String> others = new ArrayList<>(segment.disks().keySet());
    if (others.size() > 1) {
      others.remove(self);
    }
    return others;
  }

  /** Continues with a later record, because the state machine has a snapshot up to there. */
  void skipTo(long lsn) {
    if (lsn > next) {
      next = lsn;
      resetSnapshots();
      askAtOnce();
    }
  }

  /**
   * Delivers the records in a message, if they are the next ones and committed.
   *
   * @param committed the first LSN that is not committed
   */
  void onRecords(LogStep step, String from, SegmentMessage message, long committed) {
    Records records = message.getRecords();
    Segment segment = chain.get().segmentAt(next).orElse(null);
    if (segment == null
        || !segment.id().equals(message.getSegment())
        || records.getFirst() != next) {
      return;
    }
    if (request == null && !listener.isReady()) {
      // The opener of a segment also reads records, even before the partition has begun here.
      return;
    }
    if (records.getRecordsCount() == 0 && (request == null || !request.wasSentTo(from))) {
      return; // a late answer to an empty question
    }
    if (request != null && records.getDelayed()) {
      request.announced(step);
      wantedSince = step.runningTime();
      return;
    }
    request = null;
    if (records.getInSnapshots()) {
      misses++;
      useSnapshot(step.now(), from.equals(self) ? nodeWithSnapshot() : from);
      return;
    }
    if (records.getRecordsCount() == 0) {
      misses++;
    }
    if (records.getRecordsCount() > 0 || misses % others(segment).size() > 0) {
      pauseEnd = Long.MIN_VALUE; // Otherwise each node has answered that it cannot help.
    }
    // A sealed copy may also have records that were never committed.
    long end = Math.min(committed, chain.get().endOf(segment));
    int usable = (int) Math.max(0, Math.min(records.getRecordsCount(), end - next));
    if (usable > 0) {
      deliver(records.getRecordsList().subList(0, usable));
    }
  }
}
