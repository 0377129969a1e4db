package io.raftlessons.emptypage.ingress.check;

import static io.raftlessons.emptypage.ingress.Ingress.NOBODY;

import io.raftlessons.emptypage.ingress.check.IngressPlan.Change;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Hints;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The model of a Raft group that the ingresses talk to: one store with sessions, and a leader. */
final class IngressGroup {
  /** The ticks after a change for which the servers give a stale hint. */
  static final int STALE_TICKS = 50;

  private record Session(int number, String answer) {}

  private final int servers;
  private final Map<Integer, Session> sessions = new HashMap<>();

  /** All values that each key has had, the oldest first. */
  private final Map<String, List<String>> histories = new HashMap<>();

  private Change state = Change.of(NOBODY, Hints.NONE);
  private int changeTick;

  IngressGroup(int servers) {
    this.servers = servers;
  }

  void change(Change change, int now) {
    state = change;
    changeTick = now;
  }

  Change state() {
    return state;
  }

  boolean isDead(int server) {
    return (state.dead() >> server & 1) == 1;
  }

  /** Returns whether a leader answers, and the hints do not lead away from it for ever. */
  boolean isHealthy() {
    return state.leader() != NOBODY
        && !isDead(state.leader())
        && !state.losesAnswers()
        && state.hints() != Hints.CIRCLE;
  }

  boolean refusesEverywhere() {
    return state.leader() == NOBODY && state.dead() == 0;
  }

  /** Returns the server that the refusal of a server names. No server names itself. */
  int hintOf(int server, int now) {
    int hint =
        switch (state.hints()) {
          case RIGHT -> state.leader();
          case NONE -> NOBODY;
          case STALE -> now - changeTick < STALE_TICKS ? state.formerLeader() : state.leader();
          case CIRCLE -> (server + 1) % servers;
        };
    return hint == server ? NOBODY : hint;
  }

  /** Returns the number of a client's last executed request, or 0. */
  int lastNumber(int client) {
    Session session = sessions.get(client);
    return session == null ? 0 : session.number();
  }

  /** Applies a request, and returns its answer; null if the session has a higher number. */
  @Nullable String apply(Request request) {
    Session last = sessions.get(request.client());
    if (last != null && request.number() <= last.number()) {
      return request.number() == last.number() ? last.answer() : null;
    }
    List<String> history = history(request.key());
    String value = history.get(history.size() - 1);
    if (!request.method().equals("GET")) {
      value = request.method().equals("PUT") ? request.value() : value + request.value();
      history.add(value);
    }
    sessions.put(request.client(), new Session(request.number(), value));
    return value;
  }

  /** Returns all values that a key has had, beginning with "". The list grows with each write. */
  List<String> history(String key) {
    return histories.computeIfAbsent(key, unused -> new ArrayList<>(List.of("")));
  }
}
