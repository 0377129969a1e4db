package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides whether one store without copies could have given the answers so far. It keeps the
 * outcome of every order of the requests that explains these answers.
 */
final class Linearizability {
  /**
   * The state after one order of requests.
   *
   * @param values the values by key
   * @param results by client, the result of each open request that has already taken effect
   */
  private record Outcome(Map<String, String> values, Map<Integer, String> results) {
    Outcome after(Request request) {
      String old = request.method().equals("PUT") ? "" : values.getOrDefault(request.key(), "");
      String value = request.method().equals("GET") ? old : old + request.value();
      Outcome next = new Outcome(new TreeMap<>(values), new TreeMap<>(results));
      if (!value.isEmpty() || values.containsKey(request.key())) {
        next.values.put(request.key(), value);
      }
      next.results.put(request.client(), value);
      return next;
    }

    Outcome withoutResult(int client) {
      Outcome next = new Outcome(values, new TreeMap<>(results));
      next.results.remove(client);
      return next;
    }
  }

  /** The requests that wait for an answer, by client. */
  private final Map<Integer, Request> open = new TreeMap<>();

  private List<Outcome> outcomes = List.of(new Outcome(new TreeMap<>(), new TreeMap<>()));

  void begin(Request request) {
    open.put(request.client(), request);
  }

  Set<Integer> waitingClients() {
    return open.keySet();
  }

  boolean isOpen(int client) {
    return open.containsKey(client);
  }

  /** Returns the possible answers to the open request of a client, in alphabetical order. */
  Set<String> possibleAnswers(int client) {
    Set<String> answers = new TreeSet<>();
    for (Outcome outcome : outcomesUpTo(client)) {
      answers.add(outcome.results().get(client));
    }
    return answers;
  }

  /** Ends the open request of a client with one of the possible answers. */
  void end(int client, String answer) {
    Set<Outcome> remaining = new LinkedHashSet<>();
    for (Outcome outcome : outcomesUpTo(client)) {
      if (answer.equals(outcome.results().get(client))) {
        remaining.add(outcome.withoutResult(client));
      }
    }
    outcomes = new ArrayList<>(remaining);
    open.remove(client);
  }

  /**
   * Lets the open requests take effect in every order, until that of a client has. The other
   * requests stay open, so they can still take effect later.
   */
  private List<Outcome> outcomesUpTo(int client) {
    Set<Outcome> seen = new HashSet<>(outcomes);
    Queue<Outcome> pending = new ArrayDeque<>(outcomes);
    List<Outcome> found = new ArrayList<>();
    while (!pending.isEmpty()) {
      Outcome outcome = pending.remove();
      if (outcome.results().containsKey(client)) {
        found.add(outcome);
        continue;
      }
      for (Request request : open.values()) {
        if (!outcome.results().containsKey(request.client())) {
          Outcome next = outcome.after(request);
          if (seen.add(next)) {
            pending.add(next);
          }
        }
      }
    }
    return found;
  }
}
