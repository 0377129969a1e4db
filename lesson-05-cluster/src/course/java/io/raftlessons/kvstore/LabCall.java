package io.raftlessons.kvstore;

import io.raftlessons.emptypage.run.Answer;
import java.util.concurrent.CompletableFuture;

/** An open call of {@code ./lab raft run}, with its timeout and the header Lose-Answers. */
final class LabCall {
  /** The outcome, from which {@link LabNode} makes the answer. */
  final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

  private final CompletableFuture<Answer> answer;
  private int ticksLeft;
  private int answersToLose;

  LabCall(CompletableFuture<Answer> answer, int timeout, int answersToLose) {
    this.answer = answer;
    this.ticksLeft = timeout;
    this.answersToLose = answersToLose;
  }

  /** Counts an answer of the store, and returns whether the caller has asked to lose it. */
  boolean losesAnswer() {
    return answersToLose-- > 0;
  }

  /** Ends the call after its timeout, or when the caller has stopped waiting. */
  void tick(Answer afterTimeout) {
    if (--ticksLeft < 0 || answer.isDone()) {
      end(afterTimeout);
    }
  }

  /** Ends the call with an answer that confirms nothing, and so need not wait for a save. */
  void end(Answer failure) {
    answer.complete(failure);
    outcome.complete(Outcome.UNKNOWN);
  }

  boolean hasEnded() {
    return outcome.isDone();
  }
}
