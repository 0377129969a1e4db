package io.raftlessons.cluster.log.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Store;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Checks the log of one partition from outside, with everything that its nodes and clients see. */
final class PartitionChecks {
  private final int partition;
  private final SimWorld world;
  private final ReachCounters reach;

  /** The committed records, as the first node has delivered them. */
  private final Map<Long, ByteString> records = new TreeMap<>();

  /** For each node, the LSN of the next record that it must deliver. */
  private final Map<String, Long> next = new TreeMap<>();

  /** The first LSN after everything that a client knows to be committed. */
  private long acknowledged;

  /** For each node, the first LSN that is not in its snapshot. Snapshots survive all faults. */
  private final Map<String, Long> snapshots = new TreeMap<>();

  /** The first LSN that was never on as many disks as a commit needs. */
  private long committable = 1;

  /** The first LSN that no writer has sent. */
  private long sent = 1;

  /** The first LSN that no writer has announced as committed. */
  private long announced = 1;

  private Chain chain = Chain.EMPTY;

  PartitionChecks(int partition, SimWorld world) {
    this.partition = partition;
    this.world = world;
    this.reach = world.reach();
  }

  /** Notes that a node has started. The node delivers the records after its snapshot again. */
  void started(String node) {
    next.put(node, snapshotOf(node));
  }

  /** Returns the first LSN that is not in the snapshot of a node. */
  long snapshotOf(String node) {
    return snapshots.getOrDefault(node, 1L);
  }

  /** Lets the snapshot of a node contain all records that it has delivered or skipped. */
  void takeSnapshot(String node) {
    snapshots.put(node, next.getOrDefault(node, 1L));
  }

  /** Notes that a node continues at this LSN, with the snapshot of another node. */
  void skipped(String node, long lsn) {
    next.merge(node, lsn, Math::max);
  }

  /** Notes that enough disks of a segment in the chain have the records below this LSN. */
  void onEnoughDisks(long lsn) {
    committable = Math.max(committable, lsn);
  }

  /** Notes a message of a writer. */
  void sent(Store store) {
    sent = Math.max(sent, store.getFirst() + store.getRecordsCount());
    announced = Math.max(announced, store.getCommit());
  }

  /** Returns a condition that holds when a record is committed that no writer has sent so far. */
  BooleanSupplier commitsNewRecord() {
    long before = sent;
    return () -> announced > before;
  }

  /** Returns the LSN of the next record that a node delivers. */
  long nextOf(String node) {
    return next.getOrDefault(node, 1L);
  }

  /** Checks that all nodes deliver the same records, without gaps. */
  void delivered(String node, long first, List<ByteString> delivered) {
    if (nextOf(node) != first) {
      throw violation("NoGaps", node + " delivers " + first + " instead of " + next.get(node));
    }
    if (first + delivered.size() > committable) {
      throw violation(
          "CommittedOnEnoughDisks",
          node + " delivers record " + committable + ", which too few disks have (SQ-1)");
    }
    long lsn = first;
    for (ByteString record : delivered) {
      ByteString known = records.putIfAbsent(lsn, record);
      if (known != null && !known.equals(record)) {
        throw violation(
            "OneRecordPerLsn",
            String.format(
                Locale.ROOT, "%d is %s, but %s delivers %s", lsn, text(known), node, text(record)));
      }
      lsn++;
    }
    next.put(node, lsn);
  }

  private static String text(ByteString record) {
    return record.toStringUtf8();
  }

  /** Notes that a client knows that its record is committed. */
  void acknowledged(long lsn, ByteString record) {
    reach.count("record acknowledged");
    if (!record.equals(records.get(lsn))) {
      throw violation("AcknowledgedRecords", "the record at " + lsn + " is not the client's");
    }
    acknowledged = Math.max(acknowledged, lsn + 1);
  }

  /** Returns the first LSN after everything that clients know to be committed now. */
  long acknowledged() {
    return acknowledged;
  }

  /**
   * Checks an answered read.
   *
   * @param before what {@link #acknowledged()} was when the read began
   */
  void read(String node, long index, long before) {
    reach.count("read answered");
    if (index < before) {
      throw violation(
          "ReadsSeeAcknowledged",
          String.format(
              Locale.ROOT,
              "%s reads up to %d, but %d was acknowledged before",
              node,
              index,
              before));
    }
  }

  /** Checks a new chain: the segments of a log only grow, and no acknowledged record is cut off. */
  void changed(Chain newer) {
    if (newer.version() <= chain.version()) {
      return;
    }
    Optional<Segment> before = chain.last();
    Segment last = newer.last().orElseThrow();
    if (before.isPresent()) {
      Segment old = before.get();
      if (last.base() < old.base() || last.epoch() <= old.epoch()) {
        throw violation("ChainsGrow", "after " + old + " came " + last);
      }
      reach.count(last.base() == old.base() ? "empty segment replaced" : "segment added");
      reach.count(last.writer().equals(old.writer()) ? "leader opened again" : "leader changed");
      if (last.disks().size() > old.disks().size()) {
        reach.count("segment on more nodes than before");
      }
    }
    world.note("partition " + partition + ": " + last);
    chain = newer;
  }

  Chain chain() {
    return chain;
  }

  /** Returns whether all these nodes have delivered everything that is known to be committed. */
  boolean complete(List<String> nodes) {
    return nodes.stream().allMatch(node -> next.getOrDefault(node, 1L) > records.size());
  }

  Violation violation(String rule, String what) {
    return new Violation(rule, "partition " + partition + ": " + what);
  }
}
