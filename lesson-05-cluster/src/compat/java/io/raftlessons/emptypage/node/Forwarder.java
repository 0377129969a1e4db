package io.raftlessons.emptypage.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.server.Server;
import io.raftlessons.emptypage.store.Store.Request;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Carries the attempts of an ingress to the nodes. A subclass takes the outcomes of the calls.
 *
 * @deprecated only copies of 0.10's {@code Main} use this class. See {@code io.raftlessons.kvstore}
 */
@Deprecated
public abstract class Forwarder implements Ingress.IngressOutside {
  protected static final int TIMEOUT_TICKS = 500; // of one call
  protected static final int MAX_SESSIONS = 50_000; // of one ingress
  private static final int MAX_ATTEMPTS = 10_000; // the reply to an older attempt is lost

  /** The names of this ingress's sessions. The leader finds the store's client id by the name. */
  protected final List<String> sessions = new ArrayList<>();

  protected final Map<Long, Attempt> attempts = new HashMap<>(); // without a reply, by id
  protected Ingress ingress;
  private final List<Runnable> refusals = new ArrayList<>();
  private final Server server;
  private long lastId; // begins at random, so that no other process uses the same ids

  @SuppressWarnings("NullAway.Init") // the ingress needs this object, so the subclass creates it
  protected Forwarder(Server server, RandomGenerator random) {
    this.server = server;
    lastId = random.nextLong();
  }

  @Override
  public int newClient() {
    return addSession("n" + Long.toHexString(lastId) + "." + sessions.size() + "/");
  }

  @Override
  public int clientOf(String idempotencyKey) {
    int position = sessions.indexOf(sessionOf(idempotencyKey));
    return position < 0 ? addSession(sessionOf(idempotencyKey)) : Node.FIRST_CLIENT + position;
  }

  public static String sessionOf(String idempotencyKey) {
    return "k" + URLEncoder.encode(idempotencyKey, UTF_8).replace("%2F", "/");
  }

  protected int addSession(String name) {
    sessions.add(name);
    return Node.FIRST_CLIENT + sessions.size() - 1;
  }

  @Override
  public void send(Attempt attempt) {
    forward(remember(attempt), attempt.server(), attempt.request());
  }

  protected long remember(Attempt attempt) {
    attempts.put(++lastId, attempt);
    attempts.remove(lastId - MAX_ATTEMPTS);
    return lastId;
  }

  protected void forward(long id, int to, Request request) {
    int position = request.client() - Node.FIRST_CLIENT;
    String session = position >= 0 && position < sessions.size() ? sessions.get(position) : "";
    String sender = id + " " + session + " " + request.client() + " " + request.number();
    String operation = String.join(" ", request.method(), request.key(), request.value());
    server.sendText(to, "ATTEMPT " + sender + " " + operation);
  }

  protected void receive(String kind, long id, String text) {
    Attempt attempt = attempts.remove(id);
    if (attempt != null && kind.equals("ANSWERED")) {
      ingress.answered(attempt, text);
    } else if (attempt != null && refusals.size() < MAX_ATTEMPTS) {
      refusals.add(() -> ingress.refused(attempt, Integer.parseInt(text)));
    }
  }

  /** Delivers refusals only here, because an ingress that retries at once would starve Raft. */
  protected void tick() {
    List<Runnable> due = List.copyOf(refusals);
    refusals.clear();
    due.forEach(Runnable::run);
    ingress.tick();
  }
}
