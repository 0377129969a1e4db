package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Checks the chain that a node asks Raft to store, against the disks at that moment. The node may
 * crash right afterwards, so the chain must be safe without any further step.
 */
record OpeningChecks(SimLogCluster cluster, PartitionChecks partition, String node) {
  /** Checks a proposal, unless Raft will refuse it because another node was faster. */
  void proposes(Chain expected, Chain next) {
    if (expected.version() != partition.chain().version()) {
      return;
    }
    Segment opened = next.last().orElseThrow();
    checkShape(expected, next, opened);
    checkCopies(opened);
    Optional<Segment> last = expected.last();
    if (last.isPresent()) {
      checkRecords(last.get(), opened);
      checkTrim(expected, next, opened);
    }
  }

  private void checkShape(Chain expected, Chain next, Segment opened) {
    List<Segment> older =
        expected.segments().stream().filter(segment -> segment.base() < opened.base()).toList();
    List<Segment> kept = next.segments().subList(0, next.segments().size() - 1);
    if (next.version() != expected.version() + 1
        || kept.size() > older.size()
        || !kept.equals(older.subList(older.size() - kept.size(), older.size()))) {
      throw violation(
          "ChainsHaveNoEmptySegmentsOrHoles", "replaces " + expected + " by " + next + " (SO-5)");
    }
  }

  private void checkCopies(Segment opened) {
    int nodes = cluster.world().ids().size();
    if (2 * opened.copiesToCommit() <= nodes
        || opened.copiesToCommit() < cluster.config().minCopies()) {
      throw violation(
          "CommitsNeedAMajority",
          String.format(
              Locale.ROOT,
              "lets %d of %d nodes commit a record (SQ-1)",
              opened.copiesToCommit(),
              nodes));
    }
  }

  private void checkRecords(Segment last, Segment opened) {
    ObservedSegment old = cluster.segment(last.id());
    // An open copy may still get any number of records.
    long end = old.reachedByQuorum(copy -> copy.sealed ? copy.tail : Long.MAX_VALUE);
    if (end == Long.MAX_VALUE) {
      throw violation(
          "OldWriterIsStopped", "has sealed too few copies to stop " + last.writer() + " (SO-2)");
    }
    if (opened.base() > old.committable()) {
      throw violation(
          "OldRecordsOnEnoughDisks",
          String.format(
              Locale.ROOT,
              "begins a segment at %d, but enough disks have only the records below %d (SO-3)",
              opened.base(),
              old.committable()));
    }
    ObservedSegment fresh = cluster.segment(opened.id());
    long copied = fresh.reachedByQuorum(opened, copy -> copy.tail);
    if (copied < end) {
      throw violation(
          "CopiedRecordsOnEnoughDisks",
          String.format(
              Locale.ROOT,
              "has copied the records below %d, but %s may commit those below %d (SO-4)",
              copied,
              last.writer(),
              end));
    }
    for (long lsn = opened.base(); lsn < end; lsn++) {
      if (!Objects.equals(old.record(lsn), fresh.record(lsn))) {
        throw violation("CopiedRecordsAreEqual", "has changed record " + lsn + " (SO-3)");
      }
    }
  }

  private void checkTrim(Chain expected, Chain next, Segment opened) {
    long first = next.segments().get(0).base();
    if (first <= expected.segments().get(0).base()) {
      return;
    }
    long snapshots =
        cluster.world().ids().stream().filter(id -> partition.snapshotOf(id) >= first).count();
    if (snapshots < opened.copiesToCommit()) {
      throw violation(
          "DroppedRecordsInEnoughSnapshots",
          String.format(
              Locale.ROOT,
              "drops the records below %d, which only %d nodes have in snapshots (SO-8)",
              first,
              snapshots));
    }
    cluster.world().reach().count("chain: trimmed");
  }

  private Violation violation(String rule, String what) {
    return partition.violation(rule, node + " " + what);
  }
}
