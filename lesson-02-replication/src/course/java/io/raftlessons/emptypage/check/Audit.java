package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.check.Move.Kind;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Ends a walk with moves that bring hidden damage to light. A server may have forgotten a vote or a
 * session during the walk, and no rule notices that until somebody asks.
 */
final class Audit {
  /** One audit in this many ends with a check of progress. */
  private static final int CALM_EVERY = 20;

  /** The number of quiet waits that add up to the longest election timeout. */
  private static final int WAITS_PER_TIMEOUT = 4;

  private final Walk walk;
  private final Group group;
  private final SplittableRandom random;

  Audit(Walk walk) {
    this.walk = walk;
    group = walk.group;
    random = walk.random;
  }

  /**
   * Plays the audit. A check of progress costs as much as many walks, so it mostly follows a cheap
   * sign of a stall. Such a sign proves nothing, because a right design may be slow.
   */
  void run() {
    if (walk.mayEnd() && !walk.oneIn(3)) {
      int leader = walk.newestLeader();
      walk.repair(leader);
      if (leavesFollowerBehind(leader)) {
        walk.endWith(Kind.CALM, null);
      } else if (walk instanceof MixedWalk mixed
          && walk.goal.hasStore()
          && walk.isLeader(leader)
          && !walk.oneIn(4)) {
        askForRead(mixed, leader);
      } else if (walk instanceof MixedWalk mixed && mixed.changesVoters && walk.isLeader(leader)) {
        askForChange(mixed, leader);
      }
    }
    if (!walk.hasSettled()) {
      askForVotesAgain();
    }
    if (!walk.hasSettled() && walk instanceof MixedWalk mixed && walk.goal.hasStore()) {
      askTheStore(mixed);
    }
    if (!walk.hasSettled() && walk.oneIn(CALM_EVERY)) {
      walk.calm();
    }
  }

  private void askForRead(MixedWalk mixed, int leader) {
    int client = random.nextInt(Clients.COUNT);
    mixed.request(leader, new Request(client, 0, "GET", "a", ""), Move.Choice.CURRENT, false);
    for (int follower = 0; follower < walk.size; follower++) {
      walk.exchange(leader, follower, 4);
    }
    if (mixed.isWaiting(client)) {
      walk.endWith(Kind.AWAIT_ANSWERS, null);
    }
  }

  private void askForChange(MixedWalk mixed, int leader) {
    int member = walk.anyServer();
    int voters = mixed.voters(leader);
    if (!Group.contains(voters, member)) {
      mixed.add(leader, member);
    } else if (mixed.mayRemove(leader, member)) {
      mixed.remove(leader, member);
    } else {
      return;
    }
    if (mixed.voters(leader) == voters) {
      walk.endWith(Kind.AWAIT_CHANGE, new Move.Member(walk.variation.server(member)));
    }
  }

  private boolean leavesFollowerBehind(int leader) {
    int voters = group.referee.voters(walk.server(leader).id);
    for (int server = 0; server < walk.size && walk.isLeader(leader); server++) {
      WatchedServer follower = walk.server(server);
      if (Group.contains(voters, follower.id)
          && follower.lastApplied < walk.server(leader).lastApplied) {
        return true;
      }
    }
    return false;
  }

  /**
   * Repeats each request for a vote in the term of its receiver, once that no longer ignores it.
   */
  private void askForVotesAgain() {
    for (Sent late : List.copyOf(group.sent)) {
      if (!(late.message() instanceof RequestVote)) {
        continue;
      }
      int voter = walk.to(late);
      int vote = group.referee.term(late.term()).votedFor[late.to()];
      if (late.term() == walk.server(voter).statedTerm && vote >= 0 && vote != late.from()) {
        int before = group.sent.size();
        for (int waits = 0; waits < WAITS_PER_TIMEOUT && group.sent.size() == before; waits++) {
          walk.forgetLeaderQuietly(voter);
          walk.deliver(late);
        }
      }
    }
  }

  /** Repeats requests at a new leader, which may have only its snapshot, and reads each key. */
  private void askTheStore(MixedWalk mixed) {
    int leader = mixed.anyVoter(walk.leaderOrAny(walk.all()));
    if (walk.oneIn(2)) {
      walk.compact(leader);
      walk.move(Kind.RESTART, leader);
    }
    walk.elect(leader, walk.all());
    Request write = new Request(Clients.COUNT - 1, 0, "APPEND", "a", Clients.NEW_VALUE);
    mixed.request(leader, write, Move.Choice.CURRENT, false);
    for (int client = 0; client < Clients.COUNT && walk.isLeader(leader); client++) {
      Request read = new Request(client, 0, "GET", "a", "");
      if (client == 0 || walk.oneIn(2)) {
        Move.Choice old = walk.oneIn(3) ? Move.Choice.FIRST : Move.Choice.LAST_ANSWERED;
        mixed.request(leader, read, old, false);
      }
      if (client < Clients.COUNT - 1 && mixed.isWaiting(client)) {
        mixed.request(leader, read, Move.Choice.CURRENT, false);
      }
    }
    int majority = mixed.majority(leader, walk.all());
    mixed.copy(leader, majority);
    int first = random.nextInt(Clients.COUNT);
    for (String key : List.of("a", "b")) {
      Request read = new Request(first++ % Clients.COUNT, 0, "GET", key, "");
      mixed.request(leader, read, Move.Choice.CURRENT, false);
    }
    for (int follower = 0; follower < walk.size; follower++) {
      if (Group.contains(majority, follower)) {
        walk.exchange(leader, follower, 8);
      }
    }
    for (int client = 0; client < Clients.COUNT && !walk.hasSettled(); client++) {
      if (mixed.isWaiting(client) && walk.oneIn(CALM_EVERY / Clients.COUNT)) {
        walk.endWith(Kind.AWAIT_ANSWERS, null);
      }
    }
  }
}
