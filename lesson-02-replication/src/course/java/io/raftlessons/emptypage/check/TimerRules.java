package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;

/**
 * The rules about the timers of one server that only cost time. Stage 5 applies the rule about
 * InstallSnapshot, and stage 1 all others, so that a mistake costs its points once.
 */
final class TimerRules {
  private static final int SHORTEST_TIMEOUT = 15;

  /** Ticks by which a design with queues may handle a message late, or send its answer late. */
  private static final int LAG = 4;

  /** After this many equal timeouts in a row, the checker concludes that they are not random. */
  static final int EQUAL_TIMEOUTS = 8;

  private static final String SNAPSHOT_EVENT =
      "it received InstallSnapshot from the leader of its term";

  private final WatchedServer server;

  /** Ticks since the server started. All times in this class are values of this clock. */
  private int now;

  /** The last event that must restart the election timer; "" if the server has campaigned since. */
  private String restartEvent = "";

  private int restartTime;

  /** The terms of the server's last vote and of its last election; 0 for none. */
  private int voteTerm;

  private int electionTerm;

  /** When the last election began, and how many ticks after the election before it. */
  private int electionTime;

  private int timeout;

  /** Elections in a row with the same timeout, and without a message or a random number. */
  private int equalTimeouts;

  /** The event that the last election followed too soon, or "". */
  private String ignoredEvent = "";

  TimerRules(WatchedServer server) {
    this.server = server;
  }

  void ticked() {
    now++;
  }

  void drewRandomNumber() {
    equalTimeouts = 0;
    if (restartEvent.equals(SNAPSHOT_EVENT) && now - restartTime < LAG) {
      restartEvent = ""; // the timer has restarted, and stage 1 judges the length of timeouts
    }
  }

  void received(int from, Message message) {
    equalTimeouts = 0;
    if (message instanceof AppendEntries
        && message.term() == server.highestTerm
        && from != server.id) {
      mustRestart("it received AppendEntries from the leader of its term");
    }
  }

  void received(InstallSnapshot request) {
    if (request.term() == server.highestTerm) {
      mustRestart(SNAPSHOT_EVENT);
    }
  }

  void sent(int to, Message message) {
    if (message instanceof RequestVote && message.term() > electionTerm) {
      int age = now - restartTime;
      ignoredEvent = age >= LAG && age < SHORTEST_TIMEOUT - LAG ? restartEvent : "";
      restartEvent = "";
      equalTimeouts = now - electionTime == timeout ? equalTimeouts + 1 : 1;
      timeout = now - electionTime;
      electionTime = now;
      electionTerm = message.term();
    } else if (message instanceof RequestVoteReply reply) {
      // A server that repeats its vote need not restart the timer again.
      if (reply.granted() && reply.term() > voteTerm && to != server.id) {
        voteTerm = reply.term();
        mustRestart("it granted a vote");
      }
    }
  }

  private void mustRestart(String event) {
    restartEvent = event;
    restartTime = now;
  }

  /** Judges a timer that has expired after the server had sent nothing for some ticks. */
  void expired(Referee referee, int silentTicks) {
    boolean ignoredSnapshot = electionTime == now && ignoredEvent.equals(SNAPSHOT_EVENT);
    if (referee.goal != (ignoredSnapshot ? Goal.SNAPSHOTS : Goal.ELECTION)) {
      return;
    }
    if (server.isLeader()) {
      if (silentTicks > SHORTEST_TIMEOUT) {
        referee.slow(
            Rule.HEARTBEATS_IN_TIME.broken(
                "%s leads, but sends nothing for %s ticks. Send a heartbeat right after the election, and then every 2 to 10 ticks.",
                server, silentTicks));
      }
    } else if (electionTime == now && !ignoredEvent.isEmpty()) {
      referee.slow(
          Rule.TIMER_RESTARTS.broken(
              "%s starts an election only %s ticks after %s. That event must begin a new timeout of at least %s ticks.",
              server, now - restartTime, ignoredEvent, SHORTEST_TIMEOUT));
    } else if (equalTimeouts >= EQUAL_TIMEOUTS) {
      referee.slow(
          Rule.TIMEOUT_IS_RANDOM.broken(
              "%s waits exactly %s ticks before each of %s elections, and does not call outside.random between them.",
              server, timeout, equalTimeouts));
    }
  }
}
