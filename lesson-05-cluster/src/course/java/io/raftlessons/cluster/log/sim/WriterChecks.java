package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.Segment;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;
import java.util.Locale;

/** Checks the rules for one node as the writer of a partition, from its start to its crash. */
final class WriterChecks {
  private final SimLogCluster cluster;
  private final PartitionChecks partition;
  private final String node;
  private final long disk;

  /** The id of the segment with which the node leads; "" while it does not lead. */
  private String led = "";

  /** When the newest message was sent that enough copies of {@link #led} have answered. */
  private long confirmedAt;

  /** The node's running time when it first sent after {@link #confirmedAt} had changed. */
  private long quorumHeardAt;

  WriterChecks(SimLogCluster cluster, PartitionChecks partition, String node, long disk) {
    this.cluster = cluster;
    this.partition = partition;
    this.node = node;
    this.disk = disk;
  }

  /** Checks that Raft has stored the segment with which the node begins to lead. */
  void leads(Segment segment) {
    if (!cluster.segment(segment.id()).hasJoinedChain()) {
      throw partition.violation(
          "LeadersAreInTheChain", node + " leads, but Raft has not stored " + segment + " (SO-5)");
    }
    led = segment.id();
    confirmedAt = Long.MAX_VALUE;
  }

  void deposed() {
    led = "";
  }

  /** Notes a message that has arrived at the node. */
  void received(Envelope envelope) {
    Stored answer = envelope.getSegmentMessage().getStored();
    if (answer.getState() == Stored.State.OPEN) {
      ObservedSegment.Copy copy =
          cluster.segment(envelope.getSegmentMessage().getSegment()).on(envelope.getStorage());
      copy.answeredSentAt = Math.max(copy.answeredSentAt, answer.getSentAt());
    }
  }

  /** Checks records or a heartbeat that the node sends to another node. */
  void sent(String id, Store store, long runningTime) {
    ObservedSegment segment = cluster.segment(id);
    if (store.getCommit() > Math.max(store.getBase(), segment.committable())) {
      throw partition.violation(
          "CommittedOnEnoughDisks",
          String.format(
              Locale.ROOT,
              "%s commits the records below %d, but enough disks of segment %s have only those below %d (SQ-1)",
              node,
              store.getCommit(),
              id,
              segment.committable()));
    }
    partition.sent(store);
    if (!id.equals(led)) {
      return;
    }
    // The answers of the writer's own copy do not cross the network.
    ObservedSegment.Copy own = segment.on(disk);
    own.answeredSentAt = own.receivedSentAt;
    long confirmed = segment.reachedByQuorum(copy -> copy.answeredSentAt);
    if (confirmed != confirmedAt) {
      confirmedAt = confirmed;
      quorumHeardAt = runningTime;
    }
    // This check sees an answer when it arrives. The writer may read it one tick of its timer
    // later.
    long limit = cluster.config().electionTimeoutNanos() + 2 * cluster.config().heartbeatNanos();
    if (runningTime - quorumHeardAt > limit) {
      throw partition.violation(
          "UnansweredWritersStop",
          node + " still sends although too few copies have answered for a timeout (SQ-4)");
    }
  }

  /**
   * Checks that enough copies have confirmed the node before it answers a read.
   *
   * @param began when the read began, in the world's time
   */
  void answersRead(long began) {
    if (cluster.segment(led).reachedByQuorum(copy -> copy.openAt) < began) {
      throw partition.violation(
          "ReadsAreConfirmed",
          node + " answers a read, but too few copies were open after the read began (SQ-7)");
    }
  }
}
