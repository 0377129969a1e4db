package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.check.Move.Kind;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The histories that the check of a step plays, and that chance arranges too rarely for some
 * designs. A stage plays its history once, in a new group with three voters.
 */
final class RarePlans {
  static final int VOTERS = 3;

  /** A client id and a number of requests above the ends of a byte and of the cache of Integer. */
  private static final int LARGE = 260;

  /** The most heartbeats that a leader gets for one aim. */
  private static final int HEARTBEATS = 8;

  private RarePlans() {}

  /** Returns whether a stage has such a history. */
  static boolean existFor(Goal goal) {
    return goal == Goal.REPLICATION || goal.hasChanges();
  }

  static void follow(Group group, SplittableRandom random) {
    Goal goal = group.referee.goal;
    Variation variation = Variation.none(group.referee);
    if (goal == Goal.REPLICATION) {
      oldRequestDuringRepair(new Walk(group, random, VOTERS, variation));
    } else if (goal == Goal.MEMBERS) {
      newcomerMissesOnlyItsEntry(MixedWalk.of(group, random, false, variation));
    } else if (goal == Goal.SNAPSHOTS) {
      followerCompactsUnnoticed(MixedWalk.of(group, random, false, variation));
    } else {
      retriesWithLargeNumbers(MixedWalk.of(group, random, false, variation));
    }
  }

  /**
   * Lets a leader repair an empty follower in its second term. After each refusal, the follower
   * also refuses the leader's very first request, and that reply has the new term.
   */
  private static void oldRequestDuringRepair(Walk walk) {
    walk.elect(0, 0b100);
    walk.heartbeat(0);
    List<Sent> first =
        walk.sentTo(1).stream()
            .filter(sent -> sent.message() instanceof AppendEntries)
            .limit(1)
            .toList();
    walk.propose(0, 1);
    walk.replicate(0, 0b100);
    walk.heartbeat(2);
    walk.elect(0, 0b100);
    for (int i = 0; i < HEARTBEATS && walk.isLeader(0); i++) {
      walk.heartbeat(0);
      walk.exchange(0, 1, 2);
      walk.group.dropAll();
      first.forEach(walk::deliver);
      walk.exchange(0, 1, 1);
    }
    walk.endWith(Kind.CALM, null);
  }

  /** Lets a new voter miss only the entry that adds it. The others then need its vote. */
  private static void newcomerMissesOnlyItsEntry(MixedWalk walk) {
    int newcomer = walk.firstSpare();
    walk.elect(0, walk.all());
    walk.copy(0, walk.all());
    walk.add(0, newcomer);
    // A leader may bring the newcomer up to date before it appends the entry.
    for (int i = 0; i < 3 * HEARTBEATS && !Group.contains(walk.voters(0), newcomer); i++) {
      if (walk.exchange(0, newcomer, 1) == 0) {
        walk.heartbeat(0);
      }
    }
    walk.copy(0, 0b110);
    walk.settle(0b1);
  }

  /** Loses the replies of a follower until it has compacted entries that the leader still sends. */
  private static void followerCompactsUnnoticed(MixedWalk walk) {
    walk.elect(0, walk.all());
    walk.copy(0, walk.all());
    for (int i = 0; i < 3; i++) {
      walk.proposeCommand(0);
      walk.heartbeat(0);
      walk.exchange(0, 2, 2);
      walk.heartbeat(0);
      walk.exchange(0, 1, 1);
    }
    for (int i = 0; i < 4; i++) {
      walk.move(Kind.TICK, 1); // a state machine may lag
    }
    walk.playAndTick(Kind.COMPACT, 1, new Move.Compaction(0, 0));
    walk.endWith(Kind.CALM, null);
  }

  /**
   * Loses the answers to a client whose id and request numbers are large. The client retries at the
   * same leader, at a new one, and at one that has only its snapshot.
   */
  private static void retriesWithLargeNumbers(MixedWalk walk) {
    walk.group.play(new Move(0, Kind.BUSY, 0, new Move.Workload(LARGE, Load.WRITES, LARGE)));
    int leader = walk.newestLeader();
    for (int round = 0; round < 3; round++) {
      for (String method : List.of("APPEND", "PUT")) {
        send(walk, leader, method, true);
        leader = round == 0 ? leader : (leader + 1) % VOTERS;
        if (round == 2) {
          walk.compact(leader);
          walk.move(Kind.RESTART, leader);
        }
        walk.elect(leader, walk.all());
        send(walk, leader, method, false);
        if (walk.referee.clients().isWaiting(LARGE)) {
          walk.endWith(Kind.AWAIT_ANSWERS, null);
          return;
        }
      }
    }
    send(walk, leader, "GET", true);
    walk.endWith(Kind.AWAIT_ANSWERS, null);
  }

  /** Sends a new request of the large client, or the one that it waits for, and replicates it. */
  private static void send(MixedWalk walk, int leader, String method, boolean answerIsLost) {
    Request request = new Request(LARGE, 0, method, "a", Clients.NEW_VALUE);
    walk.playAndTick(
        Kind.REQUEST, leader, new Move.Submission(request, Move.Choice.CURRENT, answerIsLost));
    walk.replicate(leader, walk.all());
  }
}
