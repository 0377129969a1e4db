package io.raftlessons.cluster.log;

/** Receives the outcome of {@link PartitionLog#readIndex}. The log calls at most one method. */
public interface ReadOutcome {
  /** Reports that the read may be answered when all records below this LSN are applied. */
  void readyAt(long lsn);

  /** Reports that this node does not lead the partition, so it must not answer the read. */
  void notLeader();
}
