package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Repeats the calls of an operator or a client during a {@link Calm} until they take effect. */
final class RepeatedCalls {
  /** Ticks before the first retry. Later retries back off, which keeps the logs short. */
  private static final int FIRST_PAUSE = 10;

  private final Referee referee;
  private final Calm.Driver driver;
  private final Rounds rounds;

  RepeatedCalls(Referee referee, Calm.Driver driver, Rounds rounds) {
    this.referee = referee;
    this.driver = driver;
    this.rounds = rounds;
  }

  void change(int member) {
    boolean add = !isVoter(member);
    if (add && Group.contains(rounds.stopped, member)) {
      return; // a leader may wait until a new server has caught up
    }
    Consumer<WatchedServer> call =
        leader -> {
          if (add) {
            driver.addVoter(leader.id, member);
          } else {
            driver.removeServer(leader.id, member);
          }
        };
    if (!repeat(atLeader(call), () -> isVoter(member) == add || (!add && isNeeded(member)))) {
      throw Rule.CHANGES_FINISH.broken(
          "After %s ticks, the newest applied configuration %s %s. %s",
          rounds.deadline, add ? "lacks" : "still has", Words.server(member), leaderInWords());
    }
  }

  private boolean isVoter(int server) {
    return Group.contains(referee.appliedVoters(), server);
  }

  /** Returns whether the removal of a server would leave the leader fewer than two voters. */
  private boolean isNeeded(int member) {
    WatchedServer leader = rounds.leader();
    return leader != null && !leader.mayRemove(member);
  }

  void compact() {
    for (WatchedServer server : rounds.running) {
      int index = server.lastApplied;
      if (!repeat(
          () -> driver.compact(server.id, server.lastApplied),
          () -> referee.disk(server.id).snapshot().index() >= index)) {
        throw Rule.LOG_IS_SHORT.broken(
            "After %s ticks, %s has saved no snapshot that covers index %s.",
            rounds.deadline, server, index);
      }
    }
  }

  void request() {
    Clients clients = referee.clients();
    // The clients that already wait come first, because a story tells only the first calls.
    List<Integer> order = new ArrayList<>();
    for (int client : clients.someIds()) {
      order.add(clients.isWaiting(client) ? 0 : order.size(), client);
    }
    for (int client : order) {
      request(clients.next(client, "GET", client % 2 == 0 ? "a" : "b", ""));
    }
  }

  /** Sends a request, and repeats it at the leader until it has an answer. */
  void request(Request request) {
    Clients clients = referee.clients();
    clients.send(request, false);
    if (!repeat(
        atLeader(leader -> driver.request(leader.id, request)), () -> !clients.awaits(request))) {
      throw Rule.REQUESTS_ARE_ANSWERED.broken(
          "After %s ticks, the request %s has no answer. %s",
          rounds.deadline, Words.request(request), leaderInWords());
    }
  }

  private String leaderInWords() {
    WatchedServer leader = rounds.leader();
    return leader == null
        ? "No server leads." + rounds.missingCandidate()
        : leader
            + " leads term "
            + leader.campaignTerm
            + ", and its last applied index is "
            + leader.lastApplied
            + ".";
  }

  private Runnable atLeader(Consumer<WatchedServer> call) {
    return () -> {
      WatchedServer leader = rounds.leader();
      if (leader != null) {
        call.accept(leader);
      }
    };
  }

  /** Repeats a call, also after each election. Returns whether it has taken effect in time. */
  private boolean repeat(Runnable call, BooleanSupplier isDone) {
    int leaders = referee.leaders;
    int nextCall = 0;
    for (int time = 0; time < rounds.deadline && !isDone.getAsBoolean(); time++) {
      if (time == nextCall || leaders != referee.leaders) {
        nextCall = time + FIRST_PAUSE + time / 4;
        leaders = referee.leaders;
        call.run();
      }
      rounds.next();
    }
    return isDone.getAsBoolean();
  }
}
