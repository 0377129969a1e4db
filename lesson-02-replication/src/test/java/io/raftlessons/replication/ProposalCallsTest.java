package io.raftlessons.replication;

import static io.raftlessons.replication.NodeFixture.outcome;
import static io.raftlessons.replication.ReplicationFixture.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that each caller gets the result of its own entry. */
class ProposalCallsTest {
  private static final byte[] RESULT = {7};

  private final ManualLoop callbacks = new ManualLoop();
  private final ProposalCalls calls =
      new ProposalCalls(
          new ManualLoop(),
          callbacks::execute,
          ReplicationFixture.group(1).start().replication,
          step -> false,
          () -> new RaftException.Shutdown("stopped"),
          () -> false);

  private CompletableFuture<Applied> add(long index, long term) {
    ServerFuture<Applied> future = new ServerFuture<>(callbacks::execute, () -> false);
    calls.waitUntilApplied(index, term, future);
    return future;
  }

  private void applied(long index, long term) {
    calls.applied(new Applier.Batch(List.of(entry(index, term)), List.of(RESULT)));
    callbacks.runAll();
  }

  private void leadershipLost(long commitIndex) {
    calls.leadershipLost(commitIndex);
    callbacks.runAll();
  }

  @Test
  void callCompletesWhenItsEntryIsApplied() {
    CompletableFuture<Applied> first = add(3, 1);
    CompletableFuture<Applied> second = add(5, 1);
    applied(3, 1);
    assertThat(first).isCompletedWithValue(new Applied(3, RESULT));
    applied(4, 1);
    assertThat(second).isNotDone();
    applied(5, 1);
    assertThat(second).isCompletedWithValue(new Applied(5, RESULT));
  }

  @Test
  void callFailsIfAnEntryOfAnotherTermIsAppliedAtItsIndex() {
    CompletableFuture<Applied> future = add(3, 1);
    applied(3, 2);
    assertThat(outcome(future)).startsWith("LeadershipLost: ");
  }

  @Test
  void callFailsIfALaterEntryIsAppliedFirst() {
    CompletableFuture<Applied> future = add(3, 1);
    applied(4, 2);
    assertThat(outcome(future)).startsWith("LeadershipLost: ");
  }

  @Test
  void lostLeadershipFailsOnlyCallsAboveTheCommitIndex() {
    CompletableFuture<Applied> committed = add(3, 1);
    CompletableFuture<Applied> open = add(4, 1);
    leadershipLost(3);
    assertThat(committed).isNotDone();
    assertThat(outcome(open)).startsWith("LeadershipLost: ");
    applied(3, 1);
    assertThat(committed).isCompleted();
  }

  @Test
  void laterCallCanWaitForTheSameIndex() {
    add(3, 1);
    leadershipLost(2);
    CompletableFuture<Applied> second = add(3, 2);
    applied(3, 2);
    assertThat(second).isCompleted();
  }

  @Test
  void futuresCompleteOnTheCallbacksExecutor() {
    CompletableFuture<Applied> done = add(1, 1);
    CompletableFuture<Applied> failed = add(2, 1);
    calls.applied(new Applier.Batch(List.of(entry(1, 1)), List.of(RESULT)));
    calls.leadershipLost(0);
    assertThat(done).isNotDone();
    assertThat(failed).isNotDone();
    callbacks.runAll();
    assertThat(done).isCompleted();
    assertThat(failed).isCompletedExceptionally();
  }
}
