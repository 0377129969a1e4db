package io.raftlessons.membership.script;

import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.MembershipException;
import io.raftlessons.replication.script.LogServer;
import io.raftlessons.replication.sim.LogChecks;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A server whose group an operator can change. The trace shows what the operator is told. Lesson 3
 * and all later lessons use it.
 */
public abstract class GroupServer extends LogServer {
  /**
   * @param told adds a line to the trace
   * @param checks the checks that all servers of the script share
   */
  protected GroupServer(Consumer<String> told, LogChecks checks) {
    super(told, checks);
  }

  protected abstract CompletableFuture<ChangeResult> askToAdd(String id);

  protected abstract CompletableFuture<ChangeResult> askToRemove(String id);

  protected abstract CompletableFuture<@Nullable Void> askToTransfer(String id);

  void addVoter(String id) {
    answer("add " + id, askToAdd(id));
  }

  void remove(String id) {
    answer("remove " + id, askToRemove(id));
  }

  void transfer(String id) {
    askToTransfer(id)
        .whenComplete(
            (done, failure) ->
                traceOutcome("transfer to " + id, failure == null ? "done" : outcome(failure)));
  }

  private void answer(String change, CompletableFuture<ChangeResult> result) {
    result.whenComplete(
        (done, failure) ->
            traceOutcome(change, done != null ? "done at " + done.index() : outcome(failure)));
  }

  private void traceOutcome(String wish, String outcome) {
    tell("tells the operator who wants to " + wish + ": " + outcome);
  }

  private static String outcome(@Nullable Throwable failure) {
    if (failure instanceof MembershipException known) {
      return known.reason() + ", reached " + known.reached();
    }
    return failure == null ? "nothing" : failure.getClass().getSimpleName();
  }
}
