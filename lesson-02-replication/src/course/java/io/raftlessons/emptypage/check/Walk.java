package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Move.Kind;
import io.raftlessons.emptypage.check.Variation.Interference;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Plays single moves and short sequences, such as an election, with details chosen by chance. All
 * servers in this class and in the plans are {@linkplain Variation roles}.
 */
class Walk {
  /** Ends a plan in the middle, so that the next plan or the audit meets its unfinished state. */
  static final class PlanEnded extends RuntimeException {
    private static final long serialVersionUID = 1;

    PlanEnded() {
      super(null, null, false, false);
    }
  }

  /** One move in this many is followed by each interference of the variation. */
  private static final int INTERFERE_EVERY = 12;

  /** The same for an interference that disrupts the plan. */
  private static final int DISRUPT_EVERY = 40;

  /** The limit on the extra heartbeats that a walk gives a leader to copy its log. */
  private static final int MAX_HEARTBEATS = 12;

  /** The most messages that a leader and a follower exchange between two heartbeats. */
  private static final int MAX_MESSAGES = 16;

  final Group group;
  final SplittableRandom random;
  final Goal goal;
  final Variation variation;

  /** The number of servers among which this walk chooses. They are the first ones of the group. */
  final int size;

  private boolean isInterfering;

  Walk(Group group, SplittableRandom random, int size, Variation variation) {
    this.variation = variation;
    this.group = group;
    this.random = random;
    this.size = size;
    goal = group.referee.goal;
  }

  /** Delivers one message again and again. An outdated message must not hold back an election. */
  void repeat(Sent message) {
    for (int ticks = 0;
        ticks <= WatchedServer.PATIENCE + Move.WAIT_TICKS;
        ticks += Move.WAIT_TICKS) {
      deliver(message);
      move(Kind.WAIT, to(message));
    }
  }

  /** Returns whether the walk may end with a check of progress. */
  boolean mayEnd() {
    return variation.isLast();
  }

  /** Ends the walk with a check of progress, if it may end. */
  void calm() {
    if (!mayEnd()) {
      return;
    }
    if (oneIn(2)) {
      for (int server = 0; server < size; server++) {
        restart(server);
      }
    }
    int stopped = oneIn(2) ? 0 : someServers((size - 1) / 2);
    passTime(Kind.CALM, stopped, null);
    // Only one stage disturbs, so that a timer that restarts too often costs its points once.
    if (stopped != 0 && goal == Goal.REPLICATION && oneIn(4)) {
      move(Kind.DISTURB, anyOf(stopped));
    }
  }

  /** Ends the walk with a check of progress in which all servers keep running, if it may end. */
  void endWith(Kind check, Move.@Nullable Detail detail) {
    if (mayEnd()) {
      passTime(check, 0, detail);
    }
  }

  /** Returns whether this walk has checked the progress. Only long moves may follow that check. */
  boolean hasSettled() {
    return group.endsInLongMove() && !group.moves.get(group.moves.size() - 1).enlarges();
  }

  /** Tries to elect a server in a new term, with the votes of some others. */
  void elect(int candidate, int voters) {
    int first = anyServer();
    int silent = 0;
    for (int tries = 0; tries < 4 && (tries == 0 || !isLeader(candidate)); tries++) {
      heartbeat(candidate);
      boolean led = isLeader(candidate); // an old leader has to learn the new term first
      for (int i = 0; i < size && isLeader(candidate) == led; i++) {
        int voter = (first + i) % size;
        if (voter != candidate && Group.contains(voters, voter)) {
          if (tries == 2) {
            move(Kind.WAIT, voter); // a server may ignore candidates shortly after a heartbeat
          } else if (Group.contains(silent, voter)) {
            move(Kind.TIMER, voter); // the voter ignores candidates until its timer expires
          } else if (oneIn(12)) {
            restart(voter);
          }
          boolean isIgnored = exchange(candidate, voter, 2) == 1;
          silent |= isIgnored && tries == 2 ? 1 << voter : 0;
        }
      }
    }
  }

  /** Lets a leader bring some followers up to date. */
  void replicate(int leader, int followers) {
    if (isLeader(leader)) {
      heartbeat(leader);
      catchUp(leader, followers, 0);
    }
    if (isLeader(leader)) {
      heartbeat(leader); // carries the commit index
      exchangeWithEach(leader, followers, 0);
    }
  }

  /**
   * Delivers a leader's heartbeat to some followers, and as many further heartbeats as the leader
   * needs to copy its log. Now and then it stops early, because a partial copy shows other bugs.
   *
   * @param first the server at which each round of deliveries begins
   */
  void catchUp(int leader, int followers, int first) {
    int lastIndex = saved(leader).log().size();
    for (Sent sent : group.inFlight) { // a leader need not have saved what it sends
      if (sent.message() instanceof AppendEntries request) {
        lastIndex = Math.max(lastIndex, request.prevLogIndex() + request.entries().size());
      }
    }
    if (lags(leader, exchangeWithEach(leader, followers, first), lastIndex)) {
      for (int left = oneIn(4) ? random.nextInt(3) : MAX_HEARTBEATS; left > 0; left--) {
        heartbeat(leader);
        if (!lags(leader, exchangeWithEach(leader, followers, first), lastIndex)) {
          return;
        }
      }
    }
  }

  /** Returns the followers whose exchange has begun and ended, so that they await a heartbeat. */
  private int exchangeWithEach(int leader, int followers, int first) {
    int waiting = 0;
    for (int i = 0; i < size; i++) {
      int follower = (first + i) % size;
      if (Group.contains(followers, follower)) {
        int delivered = exchange(leader, follower, MAX_MESSAGES);
        waiting |= delivered > 0 && delivered < MAX_MESSAGES ? 1 << follower : 0;
      }
    }
    return waiting;
  }

  /** Returns whether a server still leads, and one of some followers has not confirmed an index. */
  private boolean lags(int leader, int followers, int index) {
    for (int follower = 0; follower < size && isLeader(leader); follower++) {
      if (Group.contains(followers, follower)
          && group.referee.term(server(leader).campaignTerm).confirmed[server(follower).id]
              < index) {
        return true;
      }
    }
    return false;
  }

  /**
   * Lets a leader bring all servers up to date. From stage 5 on, those with conflicting entries
   * often get a snapshot instead of entries.
   */
  void repair(int leader) {
    int conflicting = 0;
    for (int server = 0; server < size; server++) {
      conflicting |= disk(leader).hasEntriesOf(disk(server)) ? 0 : 1 << server;
    }
    if (conflicting != 0 && goal.hasSnapshots() && !oneIn(4)) {
      replicate(leader, all() & ~conflicting);
      compact(leader);
      for (int server = 0; server < size; server++) {
        if (Group.contains(conflicting, server)) {
          sendSnapshot(leader, server);
        }
      }
    }
    replicate(leader, all());
  }

  /** Loses all messages in flight, and lets the server's timer expire. */
  void heartbeat(int server) {
    group.dropAll();
    move(Kind.TIMER, server);
  }

  /**
   * Delivers the messages between two servers in their order, including the answers.
   *
   * @return the number of delivered messages
   */
  int exchange(int one, int other, int limit) {
    int left = limit;
    while (left > 0 && deliverWithin((1 << one) | (1 << other), false)) {
      left--;
    }
    return limit - left;
  }

  /** Delivers the oldest message among some servers, or any. Returns false if there is none. */
  boolean deliverWithin(int servers, boolean anyOrder) {
    int count = group.inFlight.size();
    int among = variation.serversOf(servers);
    int first = anyOrder && count > 0 ? random.nextInt(count) : 0;
    for (int i = 0; i < count; i++) {
      Sent message = group.inFlight.get((first + i) % count);
      if (Group.contains(among, message.from()) && Group.contains(among, message.to())) {
        deliver(group.inFlight.remove((first + i) % count));
        return true;
      }
    }
    return false;
  }

  void propose(int server, int commands) {
    for (int i = 0; i < commands && goal.hasCommands() && isLeader(server); i++) {
      playAndTick(Kind.PROPOSE, server, null);
    }
  }

  /** Lets a server compact its log. A walk of the stages 1 to 3 does nothing. */
  void compact(int server) {}

  void restart(int server) {
    if (goal.hasCrashes() && !(variation.isUsed() && oneIn(2))) {
      move(Kind.RESTART, server);
    }
  }

  void deliver(Sent message) {
    playAndTick(Kind.DELIVER, to(message), message);
  }

  /**
   * Adds a tick if the server sends nothing, because some designs act only at the next tick. The
   * interferences come before that tick, so that a server also gets several calls between two
   * ticks.
   */
  void playAndTick(Kind kind, int server, Move.@Nullable Detail detail) {
    int before = group.sent.size();
    int rareEvents = group.rareEvents;
    play(kind, server, detail);
    boolean isSilent = group.sent.size() == before;
    if (!isInterfering && !variation.interferences().isEmpty()) {
      isInterfering = true;
      followRareEvents(rareEvents, server);
      for (Interference event : variation.interferences()) {
        if (oneIn(event.disrupts() ? DISRUPT_EVERY : INTERFERE_EVERY)) {
          interfere(event, server);
        }
      }
      isInterfering = false;
    }
    if (isSilent) {
      move(Kind.TICK, server);
    }
  }

  /**
   * Interferes right after {@linkplain Group#rareEvents rare events}, before the next message can
   * repair what they have damaged. The more events coincide, the more likely it interferes.
   */
  private void followRareEvents(int before, int server) {
    int events = group.rareEvents - before;
    if (events > 0 && random.nextInt(4) < events) {
      Interference likely =
          isLeader(server)
              ? Interference.ECHO
              : events == 1 && oneIn(2) ? Interference.RESTART : Interference.CAMPAIGN;
      List<Interference> all = List.of(Interference.values());
      interfere(oneIn(3) ? all.get(random.nextInt(all.size())) : likely, server);
      if (variation.isLast() && oneIn(3)) {
        throw new PlanEnded();
      }
    }
  }

  /** Plays an event that the plan does not expect, if the stage has such events. */
  void interfere(Interference event, int server) {
    switch (event) {
      case COMPACTION -> compact(server);
      case SNAPSHOT -> {
        int leader = newestLeader();
        int receiver = oneIn(2) && server != leader ? server : anyServer();
        if (goal.hasSnapshots() && receiver != leader) {
          if (oneIn(2) || disk(leader).snapshot().index() == 0) {
            compact(leader);
          }
          if (oneIn(4)) {
            move(Kind.RESTART, receiver); // which forgets what is committed
          }
          sendSnapshot(leader, receiver);
        }
      }
      case OLD_MESSAGE -> {
        List<Sent> old = sentTo(server);
        if (!old.isEmpty()) {
          int reach = oneIn(2) ? old.size() : Math.min(4, old.size());
          deliver(old.get(old.size() - 1 - random.nextInt(reach)));
        }
      }
      case ECHO -> {
        List<Sent> old = sentTo(server);
        int senders = 0;
        for (int i = old.size() - 1; i >= 0; i--) {
          if (!Group.contains(senders, old.get(i).from())) {
            senders |= 1 << old.get(i).from();
            deliver(old.get(i));
          }
        }
        group.dropAll();
      }
      case STRAY_MESSAGE -> deliverWithin(all(), true);
      case WORK, READ, RETRY -> propose(leaderOrAny(all()), oneIn(4) ? 4 : 1);
      case RESTART -> {
        if (goal.hasCrashes()) {
          move(Kind.RESTART, server);
        }
      }
      case TIMEOUT -> move(oneIn(2) ? Kind.WAIT : Kind.TIMER, oneIn(2) ? server : anyServer());
      case CAMPAIGN -> {
        move(Kind.TIMER, server);
        elect(server, all());
      }
      case END_OF_PLAN -> throw new PlanEnded();
    }
  }

  /** Sends the saved snapshot of a leader in its name. The snapshot is late now and then. */
  void sendSnapshot(int leader, int receiver) {
    int before = group.sent.size();
    play(Kind.SEND_SNAPSHOT, leader, new Move.Member(variation.server(receiver)));
    if (group.sent.size() > before && !oneIn(8)) {
      int rareEvents = group.rareEvents;
      deliver(group.inFlight.remove(group.inFlight.size() - 1));
      if (isInterfering) {
        followRareEvents(rareEvents, receiver);
      }
    }
  }

  /** Returns the leader of the highest term, or any server if none leads. */
  int newestLeader() {
    int newest = leaderOrAny(all());
    for (int server = 0; server < size; server++) {
      boolean isNewer = server(server).campaignTerm > server(newest).campaignTerm;
      newest = isLeader(server) && isNewer ? server : newest;
    }
    return newest;
  }

  /** Lets just enough time pass for a follower to stop ignoring candidates. */
  void forgetLeaderQuietly(int server) {
    move(Kind.WAIT, server);
    move(Kind.TICK, server);
  }

  void move(Kind kind, int server) {
    play(kind, server, null);
  }

  void play(Kind kind, int server, Move.@Nullable Detail detail) {
    group.play(new Move(group.moves.size(), kind, variation.server(server), detail));
  }

  /** Plays a long move in which some servers take no part. */
  void passTime(Kind kind, int stopped, Move.@Nullable Detail detail) {
    group.play(new Move(group.moves.size(), kind, variation.serversOf(stopped), detail));
  }

  WatchedServer server(int server) {
    return group.referee.server(variation.server(server));
  }

  boolean isLeader(int server) {
    return server(server).isLeader();
  }

  private Disk disk(int server) {
    return group.referee.disk(variation.server(server));
  }

  Saved saved(int server) {
    return disk(server).whole();
  }

  int from(Sent message) {
    return variation.role(message.from());
  }

  int to(Sent message) {
    return variation.role(message.to());
  }

  List<Sent> sentTo(int server) {
    int receiver = variation.server(server);
    List<Sent> received = new ArrayList<>();
    for (Sent message : group.sent) {
      if (message.to() == receiver) {
        received.add(message);
      }
    }
    return received;
  }

  int leaderOrAny(int servers) {
    int first = anyServer();
    for (int i = 0; i < size; i++) {
      int server = (first + i) % size;
      if (Group.contains(servers, server) && isLeader(server)) {
        return server;
      }
    }
    return anyOf(servers);
  }

  int all() {
    return (1 << size) - 1;
  }

  int someServers(int count) {
    int servers = 0;
    while (Integer.bitCount(servers) < count) {
      servers |= 1 << anyServer();
    }
    return servers;
  }

  int anyOf(int servers) {
    int server = anyServer();
    while (!Group.contains(servers, server)) {
      server = anyServer();
    }
    return server;
  }

  int anyServer() {
    return random.nextInt(size);
  }

  boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }
}
