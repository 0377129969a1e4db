package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.check.Move.Kind;
import io.raftlessons.emptypage.check.Variation.Interference;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A walk from stage 4 on. It mixes commands with changes, snapshots and requests, and it can elect
 * a leader among servers that ignore candidates.
 */
final class MixedWalk extends Walk {
  /** Whether the work of this walk includes changes of the voters. */
  final boolean changesVoters;

  final Referee referee;

  /** Whether a server often compacts its log just before its timer expires. */
  private final boolean compactsOften;

  private MixedWalk(
      Group group,
      SplittableRandom random,
      int size,
      boolean changesVoters,
      boolean compactsOften,
      Variation variation) {
    super(group, random, size, variation);
    this.changesVoters = changesVoters;
    this.compactsOften = compactsOften;
    referee = group.referee;
  }

  /**
   * Returns a walk for a plan.
   *
   * @param isFigure2 whether the plan knows neither of spare servers nor of snapshots
   */
  static MixedWalk of(
      Group group, SplittableRandom random, boolean isFigure2, Variation variation) {
    Goal goal = group.referee.goal;
    boolean changes =
        (goal == Goal.MEMBERS && !isFigure2) || random.nextInt(goal.hasStore() ? 4 : 2) == 0;
    int size = isFigure2 && !changes ? Math.max(3, variation.voters()) : group.referee.size();
    boolean compacts = (isFigure2 || variation.isUsed()) && random.nextInt(2) == 0;
    return new MixedWalk(group, random, size, changes, compacts, variation);
  }

  /** Returns the first server that is no voter at the start of the plan, or else the last one. */
  int firstSpare() {
    return Math.min(variation.voters(), size - 1);
  }

  /** Returns the newest configuration that a server has saved. */
  int voters(int server) {
    return variation.rolesOf(referee.voters(variation.server(server)));
  }

  boolean mayRemove(int leader, int member) {
    return server(leader).mayRemove(variation.server(member));
  }

  boolean isWaiting(int client) {
    return referee.clients().isWaiting(variation.clients().get(client));
  }

  @Override
  void interfere(Interference event, int server) {
    if (!goal.hasStore() || (event != Interference.READ && event != Interference.RETRY)) {
      super.interfere(event, server);
      return;
    }
    // A waiting client repeats its request in place of the read.
    int client = oneIn(2) ? 0 : random.nextInt(Clients.COUNT);
    Request read = new Request(client, 0, "GET", oneIn(5) ? "b" : "a", "");
    Move.Choice choice = event == Interference.READ ? Move.Choice.CURRENT : anyChoice();
    request(isLeader(server) ? server : leaderOrAny(all()), read, choice, oneIn(4));
  }

  /** Gives a server work: commands, changes or requests, as far as the stage has them. */
  @Override
  void propose(int server, int commands) {
    for (int i = 0; i < commands; i++) {
      if (changesVoters && oneIn(goal == Goal.MEMBERS ? 2 : 3)) {
        change(server);
      } else if (goal.hasStore()) {
        String method = List.of("GET", "PUT", "APPEND", "APPEND").get(random.nextInt(4));
        Request request =
            new Request(
                random.nextInt(Clients.COUNT), 0, method, oneIn(5) ? "b" : "a", Clients.NEW_VALUE);
        request(server, request, anyChoice(), oneIn(3));
      } else {
        proposeCommand(server);
      }
    }
  }

  void proposeCommand(int server) {
    super.propose(server, 1);
  }

  @Override
  void heartbeat(int server) {
    if (compactsOften && oneIn(2)) {
      compact(server);
    }
    super.heartbeat(server);
  }

  @Override
  int exchange(int one, int other, int limit) {
    int delivered = super.exchange(one, other, limit);
    if (limit > 2 && oneIn(12)) {
      compact(oneIn(2) ? one : other);
    }
    return delivered;
  }

  /** Tries to elect a server. A voter that ignores the request has to forget its leader first. */
  @Override
  void elect(int candidate, int voters) {
    int first = anyServer();
    if (isLeader(candidate) && referee.terms.lastKey() > server(candidate).campaignTerm) {
      heartbeat(candidate);
      for (int i = 0; i < size && isLeader(candidate); i++) {
        exchange(candidate, (first + i) % size, 2); // an old leader has to learn the new term first
      }
    }
    if (variation.isUsed() && !isLeader(candidate) && oneIn(3)) {
      move(Kind.TIMER, anyVoter(candidate)); // a rival, whose requests arrive late
    }
    int silent = variation.isUsed() && oneIn(2) ? voters & ~leaders() & ~(1 << candidate) : 0;
    for (int tries = 0; tries < 4 && !isLeader(candidate); tries++) {
      forgetLeader(silent, candidate);
      silent = 0;
      heartbeat(candidate);
      for (int i = 0; i < size && !isLeader(candidate); i++) {
        int voter = (first + i) % size;
        int link = (1 << candidate) | (1 << voter);
        if (voter != candidate && Group.contains(voters, voter) && deliverWithin(link, false)) {
          silent |= deliverWithin(link, false) ? 0 : 1 << voter;
        }
      }
    }
  }

  private int leaders() {
    int leaders = 0;
    for (int server = 0; server < size; server++) {
      leaders |= isLeader(server) ? 1 << server : 0;
    }
    return leaders;
  }

  private void forgetLeader(int servers, int candidate) {
    for (int server = 0; server < size; server++) {
      if (!Group.contains(servers, server)) {
        continue;
      }
      if (!variation.isUsed() || oneIn(6)) {
        move(isLeader(server) || oneIn(2) ? Kind.RESTART : Kind.TIMER, server);
      } else if (isLeader(server)) {
        depose(server, candidate);
      } else {
        forgetLeaderQuietly(server);
      }
    }
  }

  /** Lets a leader learn the term of a candidate, or miss its majority. Restarts it otherwise. */
  private void depose(int leader, int candidate) {
    if (!oneIn(4)) {
      heartbeat(leader);
      exchange(leader, candidate, 2);
    }
    for (int waits = 0; waits < 3 && isLeader(leader); waits++) {
      move(Kind.WAIT, leader);
    }
    if (isLeader(leader)) {
      move(Kind.RESTART, leader);
    }
  }

  @Override
  void calm() {
    if (mayEnd() && oneIn(3)) {
      for (int server = 0; server < size; server++) {
        restart(server);
      }
    }
    settle(oneIn(2) ? 0 : anySubset(all()));
  }

  /**
   * Stops as many of some servers as the group can do without, and checks the progress. Requests
   * and changes come before any command, because they must not depend on one.
   */
  void settle(int unwanted) {
    if (!mayEnd()) {
      return;
    }
    int stopped = unwanted;
    while (stopped != 0 && !Rounds.isProgressDue(referee, variation.serversOf(stopped))) {
      stopped &= ~(1 << anyOf(stopped));
    }
    if (goal.hasStore()) {
      passTime(Kind.AWAIT_ANSWERS, stopped, null);
    }
    if (changesVoters && oneIn(2)) {
      passTime(Kind.AWAIT_CHANGE, stopped, new Move.Member(variation.server(anyServer())));
    }
    passTime(Kind.CALM, stopped, null);
    if (goal == Goal.SNAPSHOTS) {
      passTime(Kind.AWAIT_SNAPSHOTS, stopped, null);
    }
  }

  /** Adds or removes some server. Now and then, the call asks for what is already the case. */
  void change(int leader) {
    int member = oneIn(4) ? leader : anyServer();
    int strangers = all() & ~voters(leader);
    if (Group.contains(strangers, member) == oneIn(12) && mayRemove(leader, member)) {
      remove(leader, member);
    } else {
      add(leader, strangers == 0 || oneIn(4) ? member : anyOf(strangers));
    }
  }

  void add(int leader, int member) {
    playAndTick(Kind.ADD, leader, new Move.Member(variation.server(member)));
  }

  void remove(int leader, int member) {
    playAndTick(Kind.REMOVE, leader, new Move.Member(variation.server(member)));
  }

  @Override
  void compact(int server) {
    if (goal.hasSnapshots()) {
      playAndTick(
          Kind.COMPACT,
          server,
          new Move.Compaction(oneIn(2) ? 0 : 1 + random.nextInt(variation.isUsed() ? 4 : 2), 0));
    }
  }

  /** Lets a client send a request. The clients choose its number. */
  void request(int server, Request like, Move.Choice choice, boolean answerIsLost) {
    int client = variation.clients().get(like.client());
    Request request = new Request(client, 0, like.method(), like.key(), like.value());
    List<String> values = variation.values();
    if (!values.isEmpty() && !like.method().equals("GET") && oneIn(2)) {
      request =
          new Request(client, 0, "PUT", like.key(), values.get(random.nextInt(values.size())));
    }
    playAndTick(Kind.REQUEST, server, new Move.Submission(request, choice, answerIsLost));
  }

  Move.Choice anyChoice() {
    return !oneIn(3)
        ? Move.Choice.CURRENT
        : oneIn(2) ? Move.Choice.LAST_ANSWERED : Move.Choice.FIRST;
  }

  /** Does the same as {@link #replicate}, but the followers need not learn what is committed. */
  void copy(int leader, int followers) {
    if (isLeader(leader) && (followers & ~(1 << leader)) != 0) {
      heartbeat(leader);
      catchUp(leader, followers, anyServer());
    }
  }

  /** Delivers earlier messages among some servers, and prefers snapshots and probes. */
  void deliverOld(int servers, int count) {
    List<Sent> old = new ArrayList<>();
    List<Sent> rare = new ArrayList<>();
    for (Sent late : group.sent) {
      if (Group.contains(servers, from(late)) && Group.contains(servers, to(late))) {
        old.add(late);
        if (!(late.message() instanceof Message)) {
          rare.add(late);
        }
      }
    }
    for (int i = 0; i < count && !old.isEmpty(); i++) {
      List<Sent> choice = rare.isEmpty() || oneIn(2) ? old : rare;
      deliver(choice.get(random.nextInt(choice.size())));
    }
  }

  /** Returns a server and a smallest majority of its voters, as far as some servers contain one. */
  int majority(int server, int among) {
    int chosen = 1 << server;
    int voters = voters(server);
    while (!Configurations.isMajority(chosen, voters) && (voters & among & ~chosen) != 0) {
      chosen |= 1 << anyOf(voters & among & ~chosen);
    }
    return chosen;
  }

  /** Returns one of the voters of a server. */
  int anyVoter(int server) {
    int voters = voters(server) & all();
    return voters == 0 ? server : anyOf(voters);
  }

  int anySubset(int servers) {
    return servers & random.nextInt(1 << size);
  }
}
