package io.raftlessons.cluster.log.driver;

import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.wire.Begin;
import io.raftlessons.cluster.log.wire.CopyChange;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The copies that a node has found on its disk at its start. These copies are older than each read
 * of the metadata, so the metadata must account for them. Does not change after the start.
 */
final class CopiesAtStart {
  private final LogNode.Identity self;

  /** The partition of each copy, by the id of its segment. */
  private final Map<String, Integer> partitions = new TreeMap<>();

  private final Set<Integer> partitionsWithRecords = new TreeSet<>();

  CopiesAtStart(LogNode.Identity self) {
    this.self = self;
  }

  /** Notes the next change in the copy store. */
  void load(CopyChange change) {
    String segment = change.getSegment();
    switch (change.getKindCase()) {
      case BEGIN -> add(segment, change.getBegin(), change.getBegin().getBase());
      case TRIM -> add(segment, change.getTrim().getBegin(), change.getTrim().getFirst());
      case APPEND -> {
        Integer partition = partitions.get(segment);
        if (partition != null) {
          partitionsWithRecords.add(partition);
        }
      }
      case DELETE -> partitions.remove(segment);
      case SEAL, KIND_NOT_SET -> {}
    }
  }

  private void add(String segment, Begin begin, long firstLsn) {
    partitions.put(segment, begin.getPartition());
    if (firstLsn > 1) {
      partitionsWithRecords.add(begin.getPartition());
    }
  }

  /**
   * Returns whether a partition has had records. A writer appends the first record only after Raft
   * has stored the chain, so a crash during the first start leaves only empty copies.
   */
  boolean showRecordsOf(int partition) {
    return partitionsWithRecords.contains(partition);
  }

  /** Returns whether the disk has a copy of the chain's last segment. */
  boolean haveEndOf(Chain chain) {
    return chain.last().filter(last -> partitions.containsKey(last.id())).isPresent();
  }

  /** Returns whether the chain's last segment has had a copy on this disk, which is gone. */
  boolean haveLostEndOf(Chain chain) {
    return chain.last().filter(last -> last.isOn(self.node(), self.disk())).isPresent()
        && !haveEndOf(chain);
  }
}
