package io.raftlessons.cluster.log;

import io.raftlessons.wire.Sealed;
import java.util.Collection;
import java.util.Comparator;
import java.util.function.Supplier;

/** The rules for opening a segment, SO-1 to SO-8 in {@code docs/reference/figure2.md}. */
public class ReferenceSegmentOpener extends AbstractSegmentOpener {
  public ReferenceSegmentOpener(
      LogConfig config,
      int partition,
      String self,
      long disk,
      String id,
      Chain chain,
      long first,
      Supplier<? extends Collection<String>> nodes) {
    this(
        config,
        partition,
        self,
        disk,
        id,
        chain,
        first,
        nodes,
        new ReferenceChainRules(),
        ReferenceSequencer::new);
  }

  protected ReferenceSegmentOpener(
      LogConfig config,
      int partition,
      String self,
      long disk,
      String id,
      Chain chain,
      long first,
      Supplier<? extends Collection<String>> nodes,
      ChainRules rules,
      Sequencer.Factory sequencers) {
    super(config, partition, self, disk, id, chain, first, nodes, rules, sequencers);
  }

  @Override
  protected boolean isFinal(Segment last, String from, long disk, Sealed answer) {
    return answer.getSealed() && last.isOn(from, disk);
  }

  /** Returns the first record that no sealed copy knows to be committed (SO-3). */
  @Override
  protected long firstToCopy(Segment last) {
    long commit = last.base();
    for (Sealed copy : sealed.values()) {
      commit = Math.max(commit, copy.getCommit());
    }
    // A copy can know that records are committed which it has not received. After a recovery, no
    // other copy has these records.
    return Math.min(commit, tail());
  }

  @Override
  protected long tail() {
    return sealed.values().stream().mapToLong(Sealed::getTail).max().orElseThrow();
  }

  /** Returns the LSN below which enough nodes have all records in their snapshots (SO-8). */
  @Override
  protected long inSnapshots() {
    return sealed.values().stream()
        .map(Sealed::getInSnapshots)
        .sorted(Comparator.reverseOrder())
        .skip(copiesToCommit() - 1L)
        .findFirst()
        .orElse(0L);
  }
}
