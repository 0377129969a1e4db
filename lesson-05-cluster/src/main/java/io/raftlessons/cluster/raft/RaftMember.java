package io.raftlessons.cluster.raft;

import io.raftlessons.cluster.forward.ForwardingGroup;
import io.raftlessons.cluster.forward.ForwardingGroup.Leader;
import io.raftlessons.cluster.forward.ForwardingGroup.Member;
import io.raftlessons.cluster.forward.SendWindows;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.Raft;
import java.util.concurrent.CompletableFuture;

/**
 * This node's Raft server as a member of its group. The epoch of its leaders is always 0.
 *
 * @param machine answers the queries; used on the apply loop
 */
public record RaftMember(Raft raft, KeyValueMachine machine) implements Member {
  /**
   * Returns the Raft group, whose leader executes the calls of all nodes.
   *
   * @param loop owns the state of the calls; must not be the raft loop
   * @param cluster the fingerprint of the cluster
   * @param firstRequest see {@link ForwardingGroup}
   */
  public Group group(EventLoop loop, SharedTransport transport, long cluster, long firstRequest) {
    ForwardingGroup calls =
        new ForwardingGroup(
            loop,
            new ForwardingGroup.Address(raft.id(), cluster, Place.GROUP),
            transport::send,
            this,
            new SendWindows(),
            firstRequest);
    transport.handleForwards(Place.GROUP, calls::receive);
    raft.observe(status -> calls.leaderIs(new Leader(status.leader(), 0)));
    return calls;
  }

  @Override
  public Leader leader() {
    return new Leader(raft.status().leader(), 0);
  }

  @Override
  public CompletableFuture<byte[]> appendAsLeader(byte[] command) {
    return known(raft.apply(command).thenApply(Applied::result));
  }

  @Override
  public CompletableFuture<byte[]> readAsLeader(byte[] query, boolean lease) {
    return known(raft.read(() -> machine.query(query)));
  }

  /** Turns Raft's exceptions into those of a group. */
  private static CompletableFuture<byte[]> known(CompletableFuture<byte[]> call) {
    return call.exceptionallyCompose(
        failure -> {
          Throwable cause = CallException.causeOf(failure);
          return CompletableFuture.failedFuture(
              new CallException(outcome(cause), Reasons.of(cause)));
        });
  }

  private static Outcome outcome(Throwable failure) {
    if (failure instanceof RaftException.NotLeader
        || failure instanceof RaftException.TransferInProgress
        || failure instanceof RaftException.TooLarge) {
      return Outcome.NOT_DONE;
    }
    return failure instanceof RaftException.Busy ? Outcome.BUSY : Outcome.PERHAPS_DONE;
  }
}
