package io.raftlessons.cluster.forward;

import io.raftlessons.cluster.forward.ForwardingGroup.Member;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.wire.ForwardReply;
import java.util.concurrent.CompletableFuture;

/**
 * A command to append, or a query.
 *
 * @param lease whether the leader may answer the query by its lease
 */
record Operation(byte[] bytes, boolean isQuery, boolean lease) {
  /** Executes the operation as the leader, for this node's clients or for another node. */
  CompletableFuture<byte[]> executeAt(Member leader) {
    return isQuery ? leader.readAsLeader(bytes, lease) : leader.appendAsLeader(bytes);
  }

  /** Returns the outcome if no answer arrives. */
  Outcome unanswered() {
    return isQuery ? Outcome.NOT_DONE : Outcome.PERHAPS_DONE;
  }

  Outcome outcome(Throwable failure) {
    Outcome known = CallException.outcomeOf(failure);
    return known == Outcome.PERHAPS_DONE ? unanswered() : known;
  }

  /**
   * Returns the outcome if the other node answers that it did nothing. A refused command may still
   * have been appended: a node that has restarted does not recognize a duplicated message, and the
   * sender sees only one of the two answers.
   */
  Outcome refusedElsewhere(ForwardReply.Outcome refusal) {
    return isQuery && refusal == ForwardReply.Outcome.BUSY ? Outcome.BUSY : unanswered();
  }
}
