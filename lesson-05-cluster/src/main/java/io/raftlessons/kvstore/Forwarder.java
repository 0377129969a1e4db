package io.raftlessons.kvstore;

import static io.raftlessons.emptypage.RaftServer.NOBODY;
import static io.raftlessons.emptypage.members.MemberServer.MAX_SERVERS;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.Ingress.IngressOutside;
import io.raftlessons.emptypage.replica.Replica;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.kvstore.wire.NodeMessage;
import io.raftlessons.kvstore.wire.OpenSession;
import io.raftlessons.kvstore.wire.Rejection;
import io.raftlessons.kvstore.wire.Reply;
import io.raftlessons.kvstore.wire.StoreRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Gives calls to the ingress, and carries its attempts to the {@link StoreServer} of any node. */
final class Forwarder implements IngressOutside {
  static final int TIMEOUT_TICKS = 500;

  /** The number of attempts that are remembered. The reply to an older one is lost. */
  private static final int MAX_ATTEMPTS = 10_000;

  /** The time after which a session is opened again, which renews it long before it expires. */
  private static final int RENEW_MILLIS = Sessions.LIFETIME_MILLIS / 2;

  private static final int LONG_PAUSE_MILLIS = Sessions.LIFETIME_MILLIS / 2;

  /** The time after a long pause in which the calls arrive that have waited in the sockets. */
  private static final int RECOVERY_MILLIS = 2_000;

  /** Makes the ingress stop the retries of a call. No store answers with such a character. */
  private static final String GIVE_UP = "?";

  /**
   * A call without an outcome.
   *
   * @param clients the store's client id for each session that the call has used. The id never
   *     changes during the call, or the store would not recognize a retry
   */
  private record OpenCall(
      Call call, CompletableFuture<Outcome> caller, Map<String, Integer> clients) {}

  private record RecentSession(int client, long openedAtMillis) {}

  private final Replica<?> replica;
  private final LongSupplier millis;
  private final SessionNames names;
  private final Ingress ingress;
  private final Map<Integer, OpenCall> calls = new TreeMap<>();

  /** The attempts without a reply, by the ids of their messages. */
  private final Map<Long, Attempt> attempts = new TreeMap<>();

  /** The sessions that further calls can use without asking the leader, by name. */
  private final Map<String, RecentSession> recentSessions = new TreeMap<>();

  /** The replies for the next tick. An ingress that retries at once would otherwise starve Raft. */
  private final List<Runnable> delayedReplies = new ArrayList<>();

  private long lastId; // begins at random, so that a reply to an earlier process matches nothing
  private int hintedLeader = NOBODY; // of the last refusal that has named a leader
  private long lastTickMillis;
  private long recoveredAtMillis = Long.MIN_VALUE;

  Forwarder(
      Replica<?> replica, Ingress.Factory newIngress, RandomGenerator random, LongSupplier millis) {
    this.replica = replica;
    this.millis = millis;
    names = new SessionNames(random);
    lastId = random.nextLong();
    lastTickMillis = millis.getAsLong();
    ingress = newIngress.start(replica.me(), MAX_SERVERS, this);
  }

  /** Starts a call. A caller that stops waiting completes the future itself. */
  void call(Call call, CompletableFuture<Outcome> caller) {
    if (wasJustPaused()) {
      replica.answer(caller, Outcome.NOT_DONE);
      return;
    }
    calls.put(call.id(), new OpenCall(call, caller, new TreeMap<>()));
    ingress.call(call);
  }

  /**
   * Returns whether this process has just continued after a long pause. The callers of its calls
   * may have retried elsewhere, with idempotency keys that have expired by now.
   */
  private boolean wasJustPaused() {
    long now = millis.getAsLong();
    return now - lastTickMillis > LONG_PAUSE_MILLIS || now < recoveredAtMillis;
  }

  void tick() {
    long now = millis.getAsLong();
    if (now - lastTickMillis > LONG_PAUSE_MILLIS) {
      List.copyOf(calls.keySet()).forEach(this::unknown);
      recoveredAtMillis = now + RECOVERY_MILLIS;
    }
    lastTickMillis = now;

    recentSessions.values().removeIf(session -> now - session.openedAtMillis() > RENEW_MILLIS);
    calls.values().removeIf(open -> open.caller().isDone());
    names.keepOnly(
        calls.values().stream()
            .map(open -> open.call().idempotencyKey())
            .collect(Collectors.toSet()));

    List<Runnable> due = List.copyOf(delayedReplies);
    delayedReplies.clear();
    due.forEach(Runnable::run);
    ingress.tick();
  }

  // From the ingress to a server

  @Override
  public int newClient() {
    return names.newId();
  }

  @Override
  public int clientOf(String idempotencyKey) {
    return names.idOfKey(idempotencyKey);
  }

  @Override
  public void send(Attempt attempt) {
    OpenCall open = calls.get(attempt.call());
    if (open != null && mayLead(attempt.server())) {
      forward(attempt, open);
    } else if (open == null && attempt.server() == replica.leader()) {
      delay(() -> ingress.answered(attempt, GIVE_UP)); // no caller waits, so nothing is sent
    } else {
      delay(() -> ingress.refused(attempt, replica.leader()));
    }
  }

  /** The ingress tries all servers that can exist, but most of them do not. */
  private boolean mayLead(int server) {
    return replica.voters().contains(server)
        || server == replica.leader()
        || server == hintedLeader;
  }

  /** Sends the request of an attempt, or first asks for the client id of its session. */
  private void forward(Attempt attempt, OpenCall open) {
    String session = sessionOf(attempt, open);
    RecentSession recent = recentSessions.get(session);
    if (recent != null) {
      open.clients().putIfAbsent(session, recent.client());
    }
    long id = ++lastId;
    attempts.put(id, attempt);
    attempts.remove(id - MAX_ATTEMPTS);

    Integer client = open.clients().get(session);
    NodeMessage message =
        client == null
            ? openSessionMessage(id, session)
            : requestMessage(id, client, attempt.request());
    replica.send(attempt.server(), message.toByteString());
  }

  private static NodeMessage openSessionMessage(long id, String session) {
    OpenSession.Builder body = OpenSession.newBuilder().setId(id).setName(session);
    return NodeMessage.newBuilder().setOpenSession(body).build();
  }

  static NodeMessage requestMessage(long id, int client, Request request) {
    StoreRequest.Builder body =
        StoreRequest.newBuilder()
            .setId(id)
            .setClient(client)
            .setNumber(request.number())
            .setMethod(request.method())
            .setKey(request.key())
            .setValue(request.value());
    return NodeMessage.newBuilder().setRequest(body).build();
  }

  // From a server to the ingress

  void onReply(Reply reply) {
    Attempt attempt = attempts.remove(reply.getId());
    if (attempt == null) {
      return;
    }
    switch (reply.getKindCase()) {
      case VALUE -> ingress.answered(attempt, reply.getValue());
      case LEADER_HINT -> onRefusal(attempt, reply.getLeaderHint());
      case CLIENT -> onSessionOpened(attempt, reply.getClient());
      case REJECTION -> onRejection(attempt, reply.getRejection());
      case KIND_NOT_SET -> throw new IllegalArgumentException("a reply has no content");
    }
  }

  private void onRefusal(Attempt attempt, int leader) {
    if (leader != NOBODY) {
      hintedLeader = leader;
    }
    delay(() -> ingress.refused(attempt, leader));
  }

  private void onSessionOpened(Attempt attempt, int client) {
    OpenCall open = calls.get(attempt.call());
    if (open == null) {
      return;
    }
    String session = sessionOf(attempt, open);
    open.clients().putIfAbsent(session, client);
    if (open.call().idempotencyKey().isEmpty()) {
      recentSessions.put(session, new RecentSession(client, millis.getAsLong()));
    }
    forward(attempt, open);
  }

  /** Ends a call that no retry can help. The interface of the ingress has no reply for that. */
  private void onRejection(Attempt attempt, Rejection rejection) {
    OpenCall open = calls.get(attempt.call());
    if (open == null) {
      return;
    }
    recentSessions.remove(sessionOf(attempt, open));
    boolean wasNeverSent = open.clients().isEmpty();
    boolean hasNoEffect = rejection == Rejection.STORE_FULL || wasNeverSent;
    finish(attempt.call(), hasNoEffect ? Outcome.FULL : Outcome.UNKNOWN);
    ingress.answered(attempt, GIVE_UP);
  }

  // From the ingress to the caller

  @Override
  public void done(int call, String value) {
    finish(call, value.equals(GIVE_UP) ? Outcome.UNKNOWN : Outcome.done(value));
  }

  @Override
  public void notDone(int call) {
    finish(call, Outcome.NOT_DONE);
  }

  @Override
  public void unknown(int call) {
    finish(call, Outcome.UNKNOWN);
  }

  private void finish(int call, Outcome outcome) {
    OpenCall open = calls.remove(call);
    if (open != null) {
      replica.answer(open.caller(), outcome);
    }
  }

  private String sessionOf(Attempt attempt, OpenCall open) {
    return names.nameOf(attempt.request().client(), open.call());
  }

  private void delay(Runnable reply) {
    if (delayedReplies.size() < MAX_ATTEMPTS) {
      delayedReplies.add(reply);
    }
  }
}
