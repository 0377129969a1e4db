package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogServer;
import io.raftlessons.cluster.log.sim.AimedFaults.Moment;
import io.raftlessons.cluster.log.wire.Append;
import io.raftlessons.cluster.log.wire.Begin;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.cluster.log.wire.TrimCopy;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.Sealed;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks the rules for the copies of one node, from its start to its crash: each change that
 * reaches the disk, and each answer against what the disk has.
 */
final class CopyChecks {
  /** The share of an election timeout by which a node may be early or late with a seal. */
  private static final double TOLERANCE = 0.1;

  private final SimLogCluster cluster;
  private final String node;
  private final long disk;

  /** When each copy last heard its writer or was loaded, in nanoseconds of the node's clock. */
  private final Map<String, Long> heardAt = new TreeMap<>();

  /** Whether the server is handling a request for a record that its copy has synced. */
  private boolean isAskedForOwnRecord;

  CopyChecks(SimLogCluster cluster, String node, long disk) {
    this.cluster = cluster;
    this.node = node;
    this.disk = disk;
  }

  /** Checks a change that has become durable, and adds it to the facts about its segment. */
  void synced(CopyChange change) {
    String id = change.getSegment();
    ObservedSegment.Copy copy = copyOf(id);
    if (copy.deleted) {
      throw violation(
          "DeletedCopiesStayDeleted", id, "writes to a copy that it has deleted (LS-3)");
    }
    Begin begin = copy.begin;
    if (change.hasBegin() == (begin != null)) {
      throw violation("CopiesBeginOnce", id, "has lost track of its copy (LS-3)");
    }
    if (begin == null) {
      copy.begin = change.getBegin();
      copy.first = change.getBegin().getBase();
      copy.tail = copy.first;
      return;
    }
    PartitionChecks partition = cluster.partition(begin.getPartition());
    switch (change.getKindCase()) {
      case APPEND -> appended(id, copy, change.getAppend(), partition);
      case SEAL -> copy.sealed = true;
      case TRIM -> trimmed(id, copy, change.getTrim(), partition);
      case DELETE -> deleted(id, copy, begin, partition.chain());
      case BEGIN, KIND_NOT_SET -> {}
    }
  }

  private void appended(
      String id, ObservedSegment.Copy copy, Append append, PartitionChecks partition) {
    if (copy.sealed) {
      throw violation("SealedCopiesDoNotGrow", id, "appends records after the seal (LS-2)");
    }
    if (append.getFirst() != copy.tail) {
      throw violation(
          "CopiesHaveNoGaps",
          id,
          String.format(
              Locale.ROOT,
              "appends at %d, but its copy ends at %d (LS-4)",
              append.getFirst(),
              copy.tail));
    }
    ObservedSegment segment = cluster.segment(id);
    segment.sawRecords(node, append.getFirst(), append.getRecordsList());
    copy.tail += append.getRecordsCount();
    partition.onEnoughDisks(segment.committable());
  }

  private void trimmed(
      String id, ObservedSegment.Copy copy, TrimCopy trim, PartitionChecks partition) {
    long first = trim.getFirst();
    long most = Math.max(copy.first, Math.min(copy.tail, partition.snapshotOf(node)));
    if (first < copy.first || first > most) {
      throw violation(
          "TrimsOnlyOwnRecords",
          id,
          String.format(
              Locale.ROOT,
              "keeps the records from %d on, but has %d to %d and a snapshot below %d (SW-7)",
              first,
              copy.first,
              copy.tail - 1,
              partition.snapshotOf(node)));
    }
    if (trim.getSealed() != copy.sealed) {
      throw violation("TrimsKeepTheSeal", id, "changes the seal when it deletes records (LS-8)");
    }
    if (first > copy.first) {
      cluster.world().reach().count("log: records deleted");
    }
    copy.first = first;
  }

  private void deleted(String id, ObservedSegment.Copy copy, Begin begin, Chain chain) {
    if (chain.contains(id) || chain.version() <= begin.getChainVersion()) {
      throw violation(
          "NeededCopiesStay", id, "deletes a copy that the chain needs or may still need (SO-7)");
    }
    cluster.world().reach().count("log: copy deleted");
    copy.deleted = true;
    cluster.reached(Moment.DELETION, node, id);
  }

  /** Notes that the node has read a change of a copy at its start. */
  void loaded(String segment, long now) {
    heardAt.put(segment, now);
  }

  /** Notes that the server begins to handle a message. */
  void handles(SegmentMessage message, Optional<LogServer.Copy> before) {
    ObservedSegment.Copy copy = copyOf(message.getSegment());
    if (message.hasStore()) {
      Store store = message.getStore();
      cluster
          .segment(message.getSegment())
          .sawRecords(node, store.getFirst(), store.getRecordsList());
      if (!copy.sealed && before.filter(LogServer.Copy::sealed).isEmpty()) {
        copy.receivedSentAt = Math.max(copy.receivedSentAt, store.getSentAt());
      }
    } else if (message.hasReadRecords() && before.isPresent()) {
      long lsn = message.getReadRecords().getFirst();
      isAskedForOwnRecord = copy.begin != null && lsn >= copy.begin.getBase() && lsn < copy.tail;
    }
  }

  /**
   * Checks how the server has handled a message.
   *
   * @param now the node's clock in nanoseconds
   */
  void handled(
      long now,
      String from,
      SegmentMessage message,
      Optional<LogServer.Copy> before,
      Optional<LogServer.Copy> after) {
    isAskedForOwnRecord = false;
    String id = message.getSegment();
    ObservedSegment.Copy copy = copyOf(id);
    boolean isOpen = after.isPresent() && !after.get().sealed() && !copy.sealed;
    if (message.hasStore() && isOpen) {
      if (before.isEmpty()) {
        cluster.reached(Moment.BEGIN, node, id);
      }
      heardAt.put(id, now);
      copy.openAt = cluster.world().now();
    } else if (message.hasSeal() && before.isPresent() && !before.get().sealed()) {
      checkSeal(id, from, now - heardAt.getOrDefault(id, now), !isOpen);
      if (!isOpen) {
        cluster.reached(Moment.SEAL, node, id);
      }
    }
  }

  private void checkSeal(String id, String from, long silentNanos, boolean sealed) {
    Begin begin = copyOf(id).begin;
    if (begin == null) {
      return; // Only a synced copy names its writer.
    }
    boolean byWriter = from.equals(begin.getWriter());
    double timeouts = (double) silentNanos / cluster.config().electionTimeoutNanos();
    boolean mustRefuse = !byWriter && timeouts < 1 - TOLERANCE;
    boolean mustSeal = byWriter || timeouts > 1 + TOLERANCE;
    if (sealed ? mustRefuse : mustSeal) {
      throw violation(
          "SealsOnlyWithoutWriter",
          id,
          String.format(
              Locale.ROOT,
              "%s the seal of %s, %d ms after it heard the writer %s (LS-7)",
              sealed ? "accepts" : "refuses",
              from,
              silentNanos / 1_000_000,
              begin.getWriter()));
    }
  }

  /** Checks a message that leaves the node. */
  void sent(SegmentMessage message) {
    String id = message.getSegment();
    if (message.hasStored() && message.getStored().getState() == Stored.State.OPEN) {
      checkOpen(id, message.getStored());
    } else if (message.hasSealed() && message.getSealed().getSealed()) {
      checkSealed(id, message.getSealed(), cluster.partition(message.getPartition()));
    } else if (message.hasRecords()) {
      Records records = message.getRecords();
      cluster.segment(id).sawRecords(node, records.getFirst(), records.getRecordsList());
      if (isAskedForOwnRecord && records.getRecordsCount() == 0 && !records.getInSnapshots()) {
        throw violation(
            "DeletedRecordsAreReported",
            id,
            String.format(
                Locale.ROOT,
                "neither sends record %d nor refers to a snapshot (SW-7)",
                records.getFirst()));
      }
    }
  }

  private void checkOpen(String id, Stored answer) {
    ObservedSegment.Copy copy = copyOf(id);
    if (answer.getSentAt() > copy.receivedSentAt) {
      throw violation("SealedCopiesSaySo", id, "answers that its sealed copy is open (LS-2)");
    }
    if (copy.begin == null || answer.getTail() > copy.tail) {
      throw violation(
          "RecordsSyncedBeforeAnswer",
          id,
          String.format(
              Locale.ROOT,
              "acknowledges the records below %d, but has synced those below %d (LS-5)",
              answer.getTail(),
              copy.tail));
    }
  }

  private void checkSealed(String id, Sealed answer, PartitionChecks partition) {
    ObservedSegment.Copy copy = copyOf(id);
    if (!copy.sealed || answer.getTail() != copy.tail) {
      throw violation(
          "SealSyncedBeforeAnswer",
          id,
          String.format(
              Locale.ROOT,
              "answers that its copy is sealed at %d, but its disk has %s copy that ends at %d (LS-8)",
              answer.getTail(),
              copy.sealed ? "a sealed" : "an open",
              copy.tail));
    }
    if (answer.getInSnapshots() > partition.snapshotOf(node)) {
      throw violation("SnapshotsExist", id, "reports records that its snapshot lacks (SO-8)");
    }
  }

  private ObservedSegment.Copy copyOf(String segment) {
    return cluster.segment(segment).on(disk);
  }

  private Violation violation(String rule, String segment, String what) {
    return new Violation(rule, "segment " + segment + ": " + node + " " + what);
  }
}
