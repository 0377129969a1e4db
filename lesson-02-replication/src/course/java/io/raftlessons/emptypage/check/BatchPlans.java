package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.check.Move.Kind;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The plans for three servers whose logs are as long as the solution's batch: the most entries that
 * it sends in one message. Some bugs show only if a message ends before the leader's log does.
 */
final class BatchPlans {
  /** The number of walks in a stage. Each plan gets two. */
  static final int WALKS = 8;

  /**
   * The number of commands with which the batch is measured. A solution with a larger batch counts
   * as one without a limit.
   */
  private static final int BACKLOG = 130;

  private final Walk walk;
  private final Group group;

  BatchPlans(Group group, SplittableRandom random) {
    this.group = group;
    walk = new Walk(group, random, 3, Variation.none(group.referee));
  }

  void follow(int number) {
    int batch = measureBatch();
    walk.elect(0, walk.all());
    switch (number % 4) {
      case 0 -> batchOfOldEntries(batch);
      case 1 -> tailAfterBatch(batch);
      case 2 -> lateRefusals(batch);
      default -> longLogOfOldTerm(batch);
    }
  }

  /** Returns the size of a batch, or 1 if the solution has no limit. Uses a group of its own. */
  private int measureBatch() {
    Group trial = new Group(group.referee.implementation, walk.goal, walk.size, false, null);
    Walk backlog = new Walk(trial, walk.random, walk.size, walk.variation);
    trial.run(
        started -> {
          backlog.elect(0, backlog.all());
          backlog.play(Kind.BURST, 0, new Move.Count(BACKLOG));
          backlog.passTime(Kind.CALM, 0b100, null);
        });
    return trial.largestBatch < BACKLOG ? Math.max(1, trial.largestBatch) : 1;
  }

  /** Lets a leader copy a whole batch without an entry of its own term, as in Figure 8. */
  private void batchOfOldEntries(int batch) {
    walk.play(Kind.BURST, 0, new Move.Count(batch));
    depose(0, 2);
    walk.elect(0, 0b100);
    walk.passTime(Kind.CALM, 0b010, null);
  }

  /**
   * Gives role 0 a full batch of committed entries, followed by stale entries of the same term. If
   * a new leader resends that term from its start, the first message ends before the stale entries.
   */
  private void tailAfterBatch(int batch) {
    commitOneByOne(batch);
    walk.propose(0, 3);
    for (int leader = 1; leader <= 2; leader++) {
      walk.elect(leader, 0b110);
      walk.propose(leader, 1);
      walk.replicate(leader, 0b110);
    }
    walk.passTime(Kind.CALM, 0, null);
  }

  /** Lets the refusals of late requests move nextIndex back to a batch before a stale tail. */
  private void lateRefusals(int batch) {
    commitOneByOne(batch);
    List<Sent> late = walk.sentTo(1);
    walk.elect(1, 0b100);
    walk.propose(1, 1);
    walk.elect(0, 0b100);
    walk.propose(0, 1);
    walk.replicate(0, 0b100);
    walk.heartbeat(1);
    walk.exchange(1, 2, 2); // role 1 learns the new term
    for (int i = late.size() - 1; i >= 0; i--) {
      group.dropAll();
      walk.deliver(late.get(i));
      walk.exchange(0, 1, 1);
    }
    walk.replicate(0, 0b010);
  }

  /** Leaves two servers, of which only the one with the shorter log can win an election. */
  private void longLogOfOldTerm(int batch) {
    walk.play(Kind.BURST, 0, new Move.Count(batch + 2));
    walk.elect(1, 0b100);
    walk.propose(1, 1);
    depose(1, 2);
    walk.passTime(Kind.CALM, 0b100, null);
  }

  private void commitOneByOne(int commands) {
    for (int i = 0; i < commands; i++) {
      walk.propose(0, 1);
      walk.replicate(0, walk.all());
    }
  }

  /** Lets a rival campaign, and refuse the leader's next heartbeat. */
  private void depose(int leader, int rival) {
    walk.move(Kind.TIMER, rival);
    walk.heartbeat(leader);
    walk.exchange(leader, rival, 2);
  }
}
