package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;

/** The clients of stage 6. They number their requests, repeat them, and judge the answers. */
public final class Clients {
  /** The number of clients that may wait at the same time. Their ids are any numbers from 0 on. */
  public static final int COUNT = 4;

  /** In a move, a value with this prefix stands for one that no earlier write has: v1, v2, ... */
  static final String NEW_VALUE = "v";

  private final Linearizability history = new Linearizability();

  /** The different requests of each client, in the order of their numbers. */
  private final Map<Integer, List<Request>> sent = new TreeMap<>();

  /** The clients whose answers are lost until they send a request again. */
  private final Set<Integer> losingAnswers = new TreeSet<>();

  private int writes;

  Clients() {}

  /** Returns the waiting clients and the first others. Small ids stand in for missing clients. */
  Set<Integer> someIds() {
    Set<Integer> ids = new TreeSet<>(history.waitingClients());
    for (int id : sent.keySet()) {
      if (ids.size() < COUNT) {
        ids.add(id);
      }
    }
    for (int id = 0; ids.size() < COUNT; id++) {
      ids.add(id);
    }
    return ids;
  }

  /** Returns whether a client waits, or one more may wait. Each doubles the cost of a judgement. */
  public boolean admits(int client) {
    return isWaiting(client) || history.waitingClients().size() < COUNT;
  }

  private List<Request> sentBy(int client) {
    return sent.getOrDefault(client, List.of());
  }

  /** Returns whether the last request of a client has no answer yet. */
  public boolean isWaiting(int client) {
    return history.isOpen(client);
  }

  /** Returns the different requests that a client has sent, in the order of their numbers. */
  public List<Request> requests(int client) {
    return List.copyOf(sentBy(client));
  }

  /** Returns the request that a client waits for, or else a new one with these arguments. */
  public Request next(int client, String method, String key, String value) {
    List<Request> own = sentBy(client);
    return isWaiting(client)
        ? own.get(own.size() - 1)
        : new Request(client, own.size() + 1, method, key, value);
  }

  /** Returns whether a request is a copy of an earlier one, or the next one of an idle client. */
  public boolean maySend(Request request) {
    List<Request> own = sentBy(request.client());
    int number = request.number();
    return number >= 1 && number <= own.size()
        ? own.get(number - 1).equals(request)
        : admits(request.client()) && !isWaiting(request.client()) && number == own.size() + 1;
  }

  /** Returns the request that a move sends after the requests so far. */
  Request choose(Move.Submission wanted) {
    Request like = wanted.request();
    List<Request> own = sentBy(like.client());
    int answered = own.size() - (isWaiting(like.client()) ? 1 : 0);
    if (wanted.choice() != Move.Choice.CURRENT && answered > 0) {
      return own.get(wanted.choice() == Move.Choice.FIRST ? 0 : answered - 1);
    }
    String value = like.value().startsWith(NEW_VALUE) ? NEW_VALUE + (writes + 1) : like.value();
    return next(like.client(), like.method(), like.key(), like.method().equals("GET") ? "" : value);
  }

  void send(Request request, boolean answerIsLost) {
    if (!maySend(request)) {
      throw new IllegalArgumentException("the client cannot send " + Words.request(request));
    }
    List<Request> own = sent.computeIfAbsent(request.client(), absent -> new ArrayList<>());
    if (request.number() > own.size()) {
      own.add(request);
      history.begin(request);
      writes += request.method().equals("GET") ? 0 : 1;
    }
    if (answerIsLost) {
      losingAnswers.add(request.client());
    } else {
      losingAnswers.remove(request.client());
    }
  }

  /** Returns whether a request is the one that its client waits for. */
  boolean awaits(Request request) {
    return isWaiting(request.client()) && request.number() == sentBy(request.client()).size();
  }

  boolean losesAnswers(int client) {
    return losingAnswers.contains(client);
  }

  /** Judges the answer to an awaited request, even a lost one: a server cannot know of the loss. */
  void answered(WatchedServer server, Request request, String value) {
    Set<String> possible = history.possibleAnswers(request.client());
    if (!possible.contains(value)) {
      StringJoiner text = new StringJoiner("\" or \"", "\"", "\"");
      possible.forEach(text::add);
      throw Rule.LINEARIZABLE.broken(
          "%s answers \"%s\" to %s. After the requests and answers so far, the answer must be %s.%s",
          server,
          value,
          Words.request(request),
          text,
          losesAnswers(request.client())
              ? " This answer is lost, but the server cannot know that."
              : "");
    }
    if (!losesAnswers(request.client())) {
      history.end(request.client(), value);
    }
  }
}
