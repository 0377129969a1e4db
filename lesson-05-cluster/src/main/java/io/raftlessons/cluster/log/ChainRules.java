package io.raftlessons.cluster.log;

/** Says how the chain of a partition changes, and how many copies of a segment are enough. */
public interface ChainRules {
  /**
   * Returns how many copies a record needs to be committed. As many nodes as possible should be
   * allowed to fail.
   *
   * <p>Two groups of nodes that cannot reach each other must never both have enough copies.
   *
   * <p>An implementation needs only the parameter.
   *
   * @param nodes the number of nodes that vote in the cluster
   */
  int copiesToCommit(int nodes);

  /**
   * Returns how many copies of a segment a new leader seals, so that they accept no more records.
   * Each copy more than necessary makes the partition wait for a node that may be down.
   *
   * <p>Afterwards the old writer must never commit another record, and no committed record may be
   * missing from all sealed copies.
   *
   * <p>An implementation can use {@code segment.disks()}, which has one entry for each copy, and
   * {@code segment.copiesToCommit()}, which need not be a majority.
   */
  int copiesToSeal(Segment segment);

  /**
   * Returns the next version of a chain, in which {@code next} is the open segment. Versions count
   * up by one. The new segment has all records from its base on that may be committed.
   *
   * <p>The chain must never keep a segment in which no record is left to read.
   *
   * <p>An implementation can use {@code chain.segments()}, which cannot be modified, {@code
   * chain.last()}, {@code chain.version()}, {@code Segment.base()} and {@code new Chain(version,
   * segments)}.
   */
  Chain extended(Chain chain, Segment next);

  /**
   * Returns the chain without the segments that are no longer needed. Trimming is part of the
   * change that extends the chain, so it makes no new version.
   *
   * <p>The chain must never lose its open segment, or a record that snapshots lack.
   *
   * <p>An implementation can use {@code chain.segments()}, {@code chain.endOf(segment)}, {@code
   * chain.version()} and {@code new Chain(version, segments)}.
   *
   * @param lsn enough nodes have all records below this LSN in their snapshots
   */
  Chain trimmed(Chain chain, long lsn);

  /** Creates the rules: {@code ReferenceChainRules::new} or a student's constructor. */
  interface Factory {
    ChainRules create();
  }
}
