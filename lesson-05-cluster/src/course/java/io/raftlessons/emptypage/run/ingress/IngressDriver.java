package io.raftlessons.emptypage.run.ingress;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.Service;
import io.raftlessons.emptypage.run.ingress.Forwarded.Reply;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Connects an {@link Ingress} to its HTTP callers and to the servers. The ingress sees all servers
 * that can exist, and an attempt for a server that does not run is refused without being sent.
 */
public final class IngressDriver {
  /** The timeout of a call in ticks of 10 ms. With longer ticks, a call gets fewer of them. */
  private static final int TIMEOUT = 500;

  private static final int SHORTEST_TIMEOUT = 100;

  /** The number of attempts that wait for replies. The reply to an older attempt is lost. */
  private static final int MAX_ATTEMPTS = 10_000;

  /** The number of sessions that an ingress may open. A full store has fewer sessions. */
  static final int MAX_SESSIONS = 50_000;

  /** The client id of each session above the limit. Attempts with this id are never sent. */
  private static final int OVER_LIMIT = SessionTable.FIRST_ID + MAX_SESSIONS;

  private static final Answer NO_SESSION =
      new Answer(
          507,
          "the store is full, and has no room for another session. Check with ./lab raft 7 that the"
              + " ingress reuses its sessions. To begin with an empty store, quit and run the"
              + " command again with --fresh");
  private static final Answer TOO_MANY_SESSIONS =
      new Answer(
          507,
          "the ingress of this server has opened "
              + MAX_SESSIONS
              + " sessions, which is its limit. Restart this server, and check with ./lab raft 7"
              + " that the ingress reuses its sessions");

  /** A call whose outcome the ingress has not reported. */
  private static final class OpenCall {
    final Request request;
    final CompletableFuture<Answer> answer;
    int ticksLeft;
    int answersToLose;

    OpenCall(Request request, CompletableFuture<Answer> answer) {
      this.request = request;
      this.answer = answer;
    }

    boolean namesClient() {
      return request.client() != HttpApi.NO_CLIENT;
    }
  }

  private final Service.Host host;
  private final RandomGenerator random;
  private final long start;
  private final Ingress ingress;
  private final Map<Integer, OpenCall> calls = new HashMap<>();

  /** The attempts without a reply by their ids, the oldest first. */
  private final Map<Long, Attempt> attempts = new LinkedHashMap<>();

  /** The leader in each refusal that waits for the next tick, by the id of its attempt. */
  private final Map<Long, Integer> refusals = new LinkedHashMap<>();

  /**
   * The names of this ingress's sessions. The ingress knows a session by its position plus {@link
   * SessionTable#FIRST_ID}, and the leader replaces that id by the one in the table.
   */
  private final List<String> sessions = new ArrayList<>();

  private final Map<String, Integer> clientsOfKeys = new HashMap<>();
  private int lastCall;

  public IngressDriver(Service.Host host, RandomGenerator random, Ingress.Factory constructor) {
    this.host = host;
    this.random = random;
    start = random.nextLong();
    ingress = constructor.start(host.me(), MemberServer.MAX_SERVERS, new RealOutside());
  }

  /** Passes a call to the ingress. A request that names a client keeps its client and number. */
  void call(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    OpenCall open = new OpenCall(request, answer);
    int timeout = options.lostAnswers().isPresent() ? 0 : TIMEOUT / host.slowdown();
    open.ticksLeft = Math.max(SHORTEST_TIMEOUT, timeout);
    open.answersToLose = options.lostAnswers().orElse(0);
    calls.put(++lastCall, open);
    String key = options.idempotencyKey();
    ingress.call(
        new Call(lastCall, key, request.method(), request.key(), request.value(), open.ticksLeft));
  }

  /** Delivers refusals only here, because an ingress that retries at once would never return. */
  void tick() {
    for (long id : List.copyOf(refusals.keySet())) {
      Integer leader = refusals.remove(id);
      Attempt attempt = attempts.remove(id);
      if (leader != null && attempt != null) {
        ingress.refused(attempt, leader);
      }
    }
    ingress.tick();
    for (Map.Entry<Integer, OpenCall> call : List.copyOf(calls.entrySet())) {
      if (--call.getValue().ticksLeft < 0) {
        finish(call.getKey(), Answer.NO_OUTCOME);
      }
    }
  }

  /** Handles a reply. Ignores the reply to an attempt of another ingress. */
  void receive(Reply kind, long id, String text) {
    Attempt attempt = attempts.get(id);
    if (attempt == null) {
      return;
    }
    OpenCall open = calls.get(attempt.call());
    switch (kind) {
      case ANSWERED -> {
        attempts.remove(id);
        if (open == null || open.answersToLose-- <= 0) {
          ingress.answered(attempt, text);
        }
      }
      case REFUSED -> refusals.put(id, Integer.parseInt(text));
      case OUTDATED -> {
        attempts.remove(id);
        if (open != null && open.namesClient()) {
          open.answer.complete(Answer.outdated(open.request));
        }
      }
      case KEY_IN_USE -> {
        refusals.put(id, Ingress.NOBODY);
        finish(attempt.call(), Answer.KEY_IN_USE);
      }
      case NO_SESSION -> {
        refusals.put(id, Ingress.NOBODY);
        finish(attempt.call(), NO_SESSION);
      }
    }
  }

  private void finish(int call, Answer answer) {
    OpenCall open = calls.remove(call);
    if (open != null) {
      open.answer.complete(answer);
    }
  }

  /** No method calls the ingress, so that calls to the ingress never overlap. */
  private final class RealOutside implements Ingress.IngressOutside {
    @Override
    public int newClient() {
      return addSession(SessionTable.nameOfClient(start, sessions.size()));
    }

    @Override
    public int clientOf(String idempotencyKey) {
      if (sessions.size() == MAX_SESSIONS) {
        return clientsOfKeys.getOrDefault(idempotencyKey, OVER_LIMIT);
      }
      return clientsOfKeys.computeIfAbsent(
          idempotencyKey, key -> addSession(SessionTable.nameOfKey(key)));
    }

    private int addSession(String name) {
      if (sessions.size() == MAX_SESSIONS) {
        return OVER_LIMIT;
      }
      sessions.add(name);
      return SessionTable.FIRST_ID + sessions.size() - 1;
    }

    @Override
    public void send(Attempt attempt) {
      Request request = attempt.request();
      if (attempt.server() < 0
          || attempt.server() >= MemberServer.MAX_SERVERS
          || !String.join(" ", request.method(), request.key(), request.value())
              .matches("(GET|PUT|APPEND) [a-zA-Z0-9]+ [a-zA-Z0-9]*")) {
        throw new IllegalArgumentException("no such server or request: " + attempt);
      }
      long id = random.nextLong();
      attempts.put(id, attempt);
      if (attempts.size() > MAX_ATTEMPTS) {
        Long oldest = attempts.keySet().iterator().next();
        attempts.remove(oldest);
        refusals.remove(oldest);
      }
      long position = (long) request.client() - SessionTable.FIRST_ID;
      String session =
          position >= 0 && position < sessions.size() ? sessions.get((int) position) : "";
      Forwarded forwarded = new Forwarded(host.me(), id, session, request);
      int server = attempt.server();
      OpenCall open = calls.get(attempt.call());
      if (open != null && open.namesClient()) {
        forwarded = new Forwarded(host.me(), id, "", open.request);
        // The check for stale reads in chaos must reach the store of an old leader.
        server = host.leaderTerm() == 0 ? server : host.me();
      } else if (request.client() == OVER_LIMIT) {
        refusals.put(id, Ingress.NOBODY);
        finish(attempt.call(), TOO_MANY_SESSIONS);
        return;
      }
      if (!host.send(server, forwarded.text())) {
        refusals.put(id, Ingress.NOBODY);
      }
    }

    @Override
    public void done(int call, String value) {
      OpenCall open = calls.get(call);
      if (open != null) {
        finish(call, Answer.done(open.request, value));
      }
    }

    @Override
    public void notDone(int call) {
      OpenCall open = calls.get(call);
      // A client repeats its request until it is answered, so an earlier copy may take effect.
      finish(call, open != null && open.namesClient() ? Answer.UNKNOWN : Answer.NOT_DONE);
    }

    @Override
    public void unknown(int call) {
      finish(call, Answer.UNKNOWN);
    }
  }
}
