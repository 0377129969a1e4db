package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.check.Move.Kind;
import java.util.List;
import java.util.SplittableRandom;

/** The openings that turn a new group into a {@link UsedGroup}. All stages use them. */
final class Pasts {
  /** Each calm takes about 140 ticks, so a follower misses more than 100 usual heartbeats. */
  private static final int CALMS_OF_AN_OUTAGE = 4;

  private final Walk walk;
  private final Group group;
  private final SplittableRandom random;

  /** The number of voters at the start. */
  private final int voters;

  Pasts(Walk walk) {
    this.walk = walk;
    group = walk.group;
    random = walk.random;
    voters = walk.variation.voters();
  }

  /** Lets some servers lead one after the other, and use every feature of the stage. */
  void takeTurns() {
    for (int turns = 1 + random.nextInt(3); turns > 0; turns--) {
      int leader = (turns + random.nextInt(2)) % 3;
      walk.elect(leader, walk.all());
      for (int rounds = 1 + random.nextInt(2); rounds > 0; rounds--) {
        walk.propose(leader, 1 + random.nextInt(2));
        walk.replicate(leader, walk.all());
        walk.compact(walk.anyServer());
      }
    }
  }

  /**
   * Lets a leader do work that only a minority confirms. Its successor overwrites that work, or is
   * left with a stale tail of a higher term, as in Figure 8. When the first server leads again, its
   * clients and its operator repeat their calls.
   *
   * @param burst the number of further commands that the first leader gets; 0 for none
   */
  void loseTail(int burst) {
    walk.elect(0, walk.all());
    walk.replicate(0, walk.all());
    int minority = (voters > 4 ? 1 << (voters - 1) : 0) | (walk.all() & -(1 << voters));
    for (int i = walk.oneIn(2) && walk.goal.hasCommands() ? 4 : 0; i > 0; i--) {
      walk.play(Kind.PROPOSE, 0, null); // so that old indexes lie beyond the end of the new log
    }
    int first = group.moves.size();
    walk.propose(0, 1 + random.nextInt(4));
    List<Move> calls =
        group.moves.subList(first, group.moves.size()).stream().filter(Move::isCall).toList();
    if (burst > 0) {
      walk.play(Kind.BURST, 0, new Move.Count(burst));
    }
    walk.replicate(0, burst > 0 && walk.oneIn(3) ? minority | 0b10 : minority);
    int others = walk.all() & ~minority & ~1;
    walk.elect(1, others);
    walk.propose(1, random.nextInt(4));
    if (burst == 0 && walk.oneIn(2)) {
      others &= ~0b10;
    } else {
      walk.replicate(1, others);
      if (burst > 0 || walk.oneIn(4)) {
        walk.elect(0, walk.all()); // with its stale log
      }
      walk.repair(1);
    }
    walk.elect(0, others);
    walk.replicate(0, others);
    for (Move call : walk.oneIn(3) ? List.<Move>of() : calls) {
      group.play(new Move(group.moves.size(), call.kind(), call.server(), call.detail()));
      if (walk.oneIn(2)) {
        walk.replicate(0, others);
      }
    }
    walk.repair(0);
  }

  /** Gives many commands at once to a leader that has changed the voters, and has a snapshot. */
  void pileUp(int burst) {
    walk.elect(0, walk.all());
    walk.replicate(0, walk.all());
    if (walk instanceof MixedWalk mixed) {
      mixed.add(0, mixed.firstSpare());
      walk.replicate(0, walk.all());
    }
    walk.compact(0);
    walk.play(Kind.BURST, 0, new Move.Count(burst));
  }

  /** Lets a leader add both spare servers, and remove up to two of the first voters. */
  void replaceVoters() {
    walk.elect(0, walk.all());
    walk.replicate(0, walk.all());
    int changes = 2 + random.nextInt(3);
    for (int i = 0; i < changes && walk instanceof MixedWalk mixed; i++) {
      if (i < 2) {
        mixed.add(0, Math.min(voters + i, walk.size - 1));
      } else if (mixed.mayRemove(0, i - 1)) {
        mixed.remove(0, i - 1);
      }
      mixed.copy(0, walk.all());
    }
  }

  /**
   * Lets a follower miss a pile of commands, their compaction, and many heartbeats. Ends a walk.
   */
  void stayAway(int burst) {
    pileUp(burst);
    walk.replicate(0, walk.all() & ~0b10);
    walk.compact(0);
    for (int i = 0; i < CALMS_OF_AN_OUTAGE; i++) {
      walk.passTime(Kind.CALM, 0b10, null);
    }
    walk.passTime(Kind.CALM, 0, null);
  }

  /**
   * Lets a rival lose an election, and miss what the winner does. The votes for the rival arrive
   * only after it has caught up, when they may be a majority of its new voters.
   */
  void splitElection() {
    int supporters = voters > 4 ? 1 << (voters - 1) : 0;
    walk.heartbeat(1);
    walk.deliverWithin(0b10 | supporters, false);
    List<Sent> votes =
        walk.sentTo(1).stream().filter(sent -> sent.message() instanceof RequestVoteReply).toList();
    walk.heartbeat(0);
    for (int voter = 2; voter < voters; voter++) {
      walk.exchange(0, voter, 2);
    }
    int others = walk.all() & ~0b10;
    for (int steps = 0; steps < 2; steps++) {
      walk.replicate(0, others);
      if (walk instanceof MixedWalk mixed && !walk.oneIn(3) && mixed.mayRemove(0, 2 + steps)) {
        mixed.remove(0, 2 + steps);
      } else {
        walk.propose(0, 1);
      }
    }
    walk.replicate(0, others);
    if (walk.goal.hasSnapshots() && !walk.oneIn(3)) {
      walk.compact(0);
      walk.sendSnapshot(0, 1);
    } else {
      walk.replicate(0, 0b10);
    }
    votes.forEach(walk::deliver);
  }
}
