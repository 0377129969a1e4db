package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;
import java.util.StringJoiner;

/** Lets time pass without new faults, and checks that the group makes progress. */
public final class Calm {
  /** The caller's network and clock. */
  public interface Driver {
    /** Loses all messages in flight. */
    void dropAll();

    /** Delivers the messages that are in flight at the call, and loses those to deaf servers. */
    void deliverAll(int deaf);

    void tick(int server);

    void propose(int server, String command);

    void addVoter(int server, int member);

    void removeServer(int server, int member);

    void compact(int server, int index);

    /** Gives a request to the store of a server. The answer is not lost. */
    void request(int server, Request request);
  }

  /** Deadline of each short progress check, in ticks. It suffices to show a repeating exchange. */
  private static final int SHORT_DEADLINE = 100;

  /** Ticks for which a leader must stay: more than the longest election timeout. */
  private static final int STABLE = 70;

  private static final int IDLE = 60;

  /** Commands that a busy leader gets at once, and between two compactions. */
  private static final int BURST = 16;

  /** Ticks that allow for two of the longest election timeouts. */
  private static final int TWO_TIMEOUTS = 130;

  private final Referee referee;
  private final Driver driver;
  private final Rounds rounds;
  private final List<WatchedServer> running;

  /** Loses the messages in flight. The servers in the bits of {@code stopped} take no part. */
  public Calm(Referee referee, Driver driver, int stopped) {
    this.referee = referee;
    this.driver = driver;
    rounds = new Rounds(referee, driver, stopped);
    running = rounds.running;
    driver.dropAll();
  }

  /** Requires a stable leader that finishes its old work, rests, and accepts new work. */
  public void requireProgress() {
    rounds.whileProgressIsDue(() -> requireProgress(rounds.deadline));
  }

  /**
   * Requires the same as {@link #requireProgress()}, but gives up early. A slow right server can
   * fail here, so only a failure that the full time confirms may become a verdict.
   */
  public void requireEarlyProgress() {
    rounds.whileProgressIsDue(() -> requireProgress(SHORT_DEADLINE));
  }

  /** Requires that the group removes a server if it is a voter, and otherwise adds it. */
  public void requireChange(int member) {
    rounds.whileProgressIsDue(() -> new RepeatedCalls(referee, driver, rounds).change(member));
  }

  /** Requires that each server saves a snapshot of what it has applied. */
  public void requireSnapshots() {
    rounds.whileProgressIsDue(new RepeatedCalls(referee, driver, rounds)::compact);
  }

  /** Requires an answer for each client: to the request that it waits for, or else to a GET. */
  public void requireAnswers() {
    rounds.whileProgressIsDue(new RepeatedCalls(referee, driver, rounds)::request);
  }

  /**
   * Requires that the group applies many commands. Afterwards no message is in flight, so that
   * single moves may follow.
   *
   * @param load the requests that take the place of the commands in stage 6
   * @param client the client that sends the first request
   */
  public void requireManyCommands(int count, Load load, int client) {
    rounds.whileProgressIsDue(
        () -> {
          awaitLeader(rounds.deadline);
          RepeatedCalls calls = new RepeatedCalls(referee, driver, rounds);
          for (int done = 1; done <= count; done++) {
            boolean endsBurst = done % BURST == 0 || done == count;
            WatchedServer leader = rounds.leader();
            if (referee.goal.hasStore()) {
              calls.request(load.request(referee.clients(), client, done));
            } else if (endsBurst) {
              awaitCommand(true, rounds.deadline + count * Rounds.TICKS_PER_ENTRY);
            } else if (leader != null) {
              driver.propose(leader.id, referee.nextCommand());
            }
            for (WatchedServer server : running) {
              if (endsBurst && referee.goal.hasSnapshots() && server.lastApplied > 0) {
                driver.compact(server.id, server.lastApplied);
              }
            }
          }
        });
    driver.dropAll();
  }

  private void requireProgress(int deadline) {
    awaitLeader(Math.max(deadline, 2 * TWO_TIMEOUTS));
    awaitCommand(false, deadline);
    requireRest();
    awaitCommand(true, deadline);
  }

  private void requireRest() {
    int first = idleMessages();
    // A heartbeat and its reply every 2 ticks make one message per tick and follower.
    if (first <= 3 * IDLE * (referee.size() - 1) / 2) {
      return;
    }
    int second = idleMessages();
    int third = idleMessages();
    if (second > first + IDLE && third > second + IDLE) {
      throw Rule.NO_FLOOD.broken(
          "Without work, the servers send %s, then %s, and then %s messages in %s ticks.",
          first, second, third, IDLE);
    }
    referee.slow(
        Rule.FEW_MESSAGES.broken(
            "The servers send %s messages in %s ticks without work.", first, IDLE));
  }

  private int idleMessages() {
    int before = referee.messages;
    for (int time = 0; time < IDLE; time++) {
      rounds.next();
    }
    return referee.messages - before;
  }

  /** Lets a stopped server campaign again and again. It hears no answer, and its clock is fast. */
  public void disturb(int candidate) {
    for (int time = 0; time < 2 * TWO_TIMEOUTS; time++) {
      for (int i = 0; i < 5; i++) {
        driver.tick(candidate);
      }
      rounds.next();
      for (WatchedServer server : running) {
        if (server.ticksWithoutReason > TWO_TIMEOUTS) {
          referee.slow(
              Rule.TIMER_KEEPS_RUNNING.broken(
                  "%s has heard no current leader and granted no vote for %s ticks, but starts no election.",
                  server, TWO_TIMEOUTS));
          return;
        }
      }
    }
  }

  private void awaitLeader(int deadline) {
    int before = referee.leaders;
    int stable = 0;
    for (int time = 0; stable < STABLE; time++) {
      if (time >= deadline && stable == 0) {
        WatchedServer leader = rounds.leader();
        if (leader != null && !rounds.takesPart(leader)) {
          throw Rule.REMOVED_LEADER_LEAVES.broken(
              "%s has applied its own removal, but is the leader of term %s.",
              leader, leader.campaignTerm);
        }
        throw referee.leaders == before
            ? Rule.LEADER_IS_ELECTED.broken(
                "No server becomes the only leader. The highest term of a reachable server is %s.%s",
                running.stream().mapToInt(server -> server.statedTerm).max().orElse(0),
                rounds.missingCandidate())
            : Rule.LEADER_IS_ELECTED.broken(
                "At least one election is won, but no server stays the only leader for %s ticks.",
                STABLE);
      }
      int elected = referee.leaders;
      rounds.next();
      int leaders = 0;
      for (WatchedServer server : running) {
        leaders += server.isLeader() && rounds.takesPart(server) ? 1 : 0;
      }
      stable = leaders == 1 && referee.leaders == elected ? stable + 1 : 0;
    }
  }

  /**
   * Gives each leader a command in its own term, because without a no-op it can commit no other.
   */
  private void awaitCommand(boolean fresh, int deadline) {
    if (!referee.goal.hasCommands()) {
      return;
    }
    String awaited = "";
    WatchedServer leader = null;
    for (int time = 0; time < deadline; time++) {
      for (WatchedServer server : running) {
        if (server.isLeader() && rounds.takesPart(server)) {
          if ((fresh && awaited.isEmpty()) || server.commandTerm != server.campaignTerm) {
            driver.propose(server.id, referee.nextCommand());
          }
          awaited = server.command;
          leader = server;
          if (isAppliedByAll(awaited)) {
            return;
          }
        }
      }
      rounds.next();
    }
    if (leader == null) {
      throw Rule.LEADER_IS_ELECTED.broken("The leader steps down, and no server replaces it.");
    }
    StringJoiner behind = new StringJoiner(", ");
    for (WatchedServer server : running) {
      if (rounds.takesPart(server) && !hasApplied(server, awaited)) {
        // A leader that ignores candidates learns of a higher term only from a reply.
        boolean isAhead = referee.goal.hasChanges() && server.statedTerm > leader.commandTerm;
        behind.add(
            server
                + " stops at index "
                + server.lastApplied
                + (isAhead ? " and is already in term " + server.statedTerm : ""));
      }
    }
    throw Rule.COMMANDS_ARE_APPLIED.broken(
        "%s leads term %s and has accepted %s, but these servers do not apply it: %s.",
        leader, leader.commandTerm, awaited, behind);
  }

  private boolean isAppliedByAll(String command) {
    for (WatchedServer server : running) {
      if (rounds.takesPart(server) && !hasApplied(server, command)) {
        return false;
      }
    }
    return true;
  }

  private boolean hasApplied(WatchedServer server, String command) {
    int index = Math.min(referee.committed.size(), server.lastApplied);
    while (index > 0 && !command.equals(referee.committed.get(index - 1).command())) {
      index--;
    }
    return index > 0;
  }
}
