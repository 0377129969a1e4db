package io.raftlessons.emptypage.run.ingress;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.node.Forwarder;
import io.raftlessons.emptypage.node.Node;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.LabServer;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Extends the small program's {@link Forwarder} for the console: loses answers on request, and
 * reports the mistakes of an ingress. The ingress sees all servers that can exist, and an attempt
 * for a server that does not run is refused without being sent.
 */
public final class IngressDriver extends Forwarder {
  /** The least timeout of a call in ticks. With longer ticks, a call gets fewer of them. */
  private static final int SHORTEST_TIMEOUT = 100;

  /** The client id of each session above the limit. Attempts with this id are never sent. */
  private static final int OVER_LIMIT = Node.FIRST_CLIENT + MAX_SESSIONS;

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

  private final LabServer lab;
  private final Map<Integer, OpenCall> calls = new HashMap<>();
  private int lastCall;

  public IngressDriver(LabServer lab, RandomGenerator random, Ingress.Factory constructor) {
    super(lab, random);
    this.lab = lab;
    ingress = constructor.start(lab.me(), MemberServer.MAX_SERVERS, this);
  }

  /** Passes a call to the ingress. A request that names a client keeps its client and number. */
  void call(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    OpenCall open = new OpenCall(request, answer);
    int timeout = options.lostAnswers().isPresent() ? 0 : TIMEOUT_TICKS / lab.slowdown();
    open.ticksLeft = Math.max(SHORTEST_TIMEOUT, timeout);
    open.answersToLose = options.lostAnswers().orElse(0);
    calls.put(++lastCall, open);
    String key = options.idempotencyKey();
    ingress.call(
        new Call(lastCall, key, request.method(), request.key(), request.value(), open.ticksLeft));
  }

  @Override
  protected void tick() {
    super.tick();
    for (Map.Entry<Integer, OpenCall> call : List.copyOf(calls.entrySet())) {
      if (--call.getValue().ticksLeft < 0) {
        finish(call.getKey(), open -> Answer.NO_OUTCOME);
      }
    }
  }

  @Override
  protected int addSession(String name) {
    return sessions.size() == MAX_SESSIONS ? OVER_LIMIT : super.addSession(name);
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
    int to = attempt.server();
    OpenCall open = calls.get(attempt.call());
    if (open != null && open.namesClient()) {
      request = open.request;
      // The check for stale reads in chaos must reach the store of an old leader.
      to = lab.isLeader() ? lab.me() : to;
    }
    long id = remember(attempt);
    if (request.client() == OVER_LIMIT) {
      refuse(id);
      finish(attempt.call(), call -> TOO_MANY_SESSIONS);
    } else if (lab.runs(to)) {
      forward(id, to, request);
    } else {
      refuse(id);
    }
  }

  /** Handles the further replies of a {@link StoreService}. Ignores those for another ingress. */
  @Override
  protected void receive(String kind, long id, String text) {
    Attempt attempt = attempts.get(id);
    if (attempt == null) {
      return;
    }
    OpenCall open = calls.get(attempt.call());
    if (kind.equals(StoreService.OUTDATED)) {
      attempts.remove(id);
      if (open != null && open.namesClient()) {
        open.answer.complete(Answer.outdated(open.request));
      }
    } else if (kind.equals(StoreService.KEY_IN_USE) || kind.equals(StoreService.NO_SESSION)) {
      refuse(id);
      Answer answer = kind.equals(StoreService.KEY_IN_USE) ? Answer.KEY_IN_USE : NO_SESSION;
      finish(attempt.call(), call -> answer);
    } else if (kind.equals("ANSWERED") && open != null && open.answersToLose-- > 0) {
      attempts.remove(id);
    } else {
      super.receive(kind, id, text);
    }
  }

  private void refuse(long id) {
    super.receive("REFUSED", id, "" + Ingress.NOBODY);
  }

  @Override
  public void done(int call, String value) {
    finish(call, open -> Answer.done(open.request, value));
  }

  @Override
  public void notDone(int call) {
    // A client repeats its request until it is answered, so an earlier copy may take effect.
    finish(call, open -> open.namesClient() ? Answer.UNKNOWN : Answer.NOT_DONE);
  }

  @Override
  public void unknown(int call) {
    finish(call, open -> Answer.UNKNOWN);
  }

  private void finish(int call, Function<OpenCall, Answer> answer) {
    OpenCall open = calls.remove(call);
    if (open != null) {
      open.answer.complete(answer.apply(open));
    }
  }
}
