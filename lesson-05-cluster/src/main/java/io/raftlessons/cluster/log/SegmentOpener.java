package io.raftlessons.cluster.log;

import io.raftlessons.wire.SegmentMessage;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One attempt of this node to become the leader of a partition, by opening a new segment. It seals
 * the last segment, copies the records that may be acknowledged but are not known to be committed,
 * and replaces the chain.
 */
public interface SegmentOpener {
  /** How an attempt ended. */
  enum Outcome {
    /** This node leads: its segment is the last one of the chain. */
    LEADS,
    /** The chain has changed, so another node was faster. */
    FOLLOWS
  }

  /** What became of an attempt to replace the chain. */
  enum Replaced {
    YES,
    /** The chain was not the expected one. */
    NO,
    /** Raft has not answered. The chain may have been replaced, or may still be. */
    UNKNOWN
  }

  /**
   * Handles {@code Sealed}, {@code Records} and {@code Stored}.
   *
   * @param disk the id of the sender's disk
   */
  void onMessage(LogStep step, String from, long disk, SegmentMessage message);

  /** Handles the answer to {@link LogStep#readChain}. */
  void onChain(LogStep step, Chain chain);

  /**
   * Handles the answer to {@link LogStep#replaceChain}.
   *
   * @param next the new chain of that request, which may belong to an earlier attempt
   */
  void onReplaced(LogStep step, Chain next, Replaced answer);

  /** Sends what is due. Called at the end of each step. */
  void send(LogStep step);

  /** Returns how the attempt has ended; empty while it runs. */
  Optional<Outcome> outcome();

  /**
   * Returns when this attempt last learned that records are on their way; a time in the distant
   * past if it never has.
   */
  default long progressedAt() {
    return Long.MIN_VALUE;
  }

  /** Returns what this attempt waits for, for operators. */
  String waitsFor();

  /** Returns the newest chain that this attempt has seen. */
  Chain chain();

  /** Returns the writer of the new segment, after the outcome {@link Outcome#LEADS}. */
  Sequencer sequencer();

  /** Creates an attempt: {@code ReferenceSegmentOpener::new} or a student's constructor. */
  interface Factory {
    /**
     * @param disk the id of this node's disk
     * @param id a random id for the new segment
     * @param chain the chain for which this node decided to open a segment
     * @param first the LSN of the first record if the log has no segment yet
     * @param nodes returns the nodes that vote in the cluster now
     */
    SegmentOpener create(
        LogConfig config,
        int partition,
        String self,
        long disk,
        String id,
        Chain chain,
        long first,
        Supplier<? extends Collection<String>> nodes);
  }
}
