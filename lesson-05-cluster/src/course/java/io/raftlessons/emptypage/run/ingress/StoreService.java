package io.raftlessons.emptypage.run.ingress;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.node.Forwarder;
import io.raftlessons.emptypage.node.Node;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.LabServer;
import io.raftlessons.emptypage.run.Service;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Extends the small program's {@link Node} for the console: serves callers that name their own
 * client, and rejects an idempotency key that belongs to another request.
 *
 * <p>This class remembers no answers. A retry reaches the store again, which must recognize it.
 */
public final class StoreService extends Node implements Service {
  // The replies that this class adds
  static final String OUTDATED = "OUTDATED"; // the client has used a higher number
  static final String KEY_IN_USE = "KEY_IN_USE";
  static final String NO_SESSION = "NO_SESSION"; // a full store has no session for a read

  /** Marks the message {@code SEEN CLIENT NUMBER}. */
  private static final String SEEN = "SEEN ";

  /** The sessions without a key up to which a full store still registers a session for a read. */
  private static final int MAX_SESSIONS_WHEN_FULL = 1_000;

  /** The rounds of {@link #retry} after which the leader passes a repeated request on again. */
  private static final int REPEAT_ROUNDS = 5;

  private static final int MAX_KNOWN_CLIENTS = 10_000;

  private record Passed(int client, int number, int term) {}

  private final LabServer lab;
  private final IngressDriver ingress;

  /** Handles the calls that name a client. Its ingress is always ours. */
  private final IngressDriver clientIngress;

  /** The registered sessions, without their digests. Each key keeps its first request. */
  private final Set<String> owners = new HashSet<>();

  /** The round in which the store has received each recent request that has no answer. */
  private final Map<Passed, Long> passed = new HashMap<>();

  /** The highest number that this server has seen of each client, in the order of last use. */
  private final Map<Integer, Integer> highest = new LinkedHashMap<>(16, 0.75f, true);

  private long round;

  /** The length of the snapshot when it was last measured. */
  private int stateChars;

  /** Whether the state may have changed after that measurement. */
  private boolean changed;

  public StoreService(
      LabServer lab,
      Function<StoreOutside, Store> constructor,
      IngressDriver ingress,
      IngressDriver clientIngress) {
    super(lab, ingress, clientIngress);
    this.lab = lab;
    this.ingress = ingress;
    this.clientIngress = clientIngress;
    store = constructor.apply(this);
  }

  @Override
  public void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    boolean writes = !request.method().equals("GET");
    // A read needs no key. An ingress may assume that equal keys mean equal requests.
    String text = String.join(" ", request.method(), request.key(), request.value());
    String key =
        writes && !options.idempotencyKey().isEmpty()
            ? options.idempotencyKey() + "/" + UUID.nameUUIDFromBytes(text.getBytes(UTF_8))
            : "";
    String session = Forwarder.sessionOf(key);
    // A retry passes the limit, because its first copy may have been applied.
    boolean isRetry =
        key.isEmpty()
            ? highest.getOrDefault(request.client(), -1) == request.number()
            : owners.contains(owner(session));
    if (stateChars > MAX_STATE_CHARS && writes && !isRetry) {
      answer.complete(STATE_FULL);
    } else if (!key.isEmpty() && isRetry && !clients.containsKey(session)) {
      answer.complete(Answer.KEY_IN_USE);
    } else if (request.client() == HttpApi.NO_CLIENT) {
      ingress.call(request, new CallOptions(key, options.lostAnswers()), answer);
    } else if (isCurrent(request.client(), request.number())) {
      if (!isLeader()) {
        announce(request.client(), request.number());
      }
      clientIngress.call(request, options, answer);
    } else {
      answer.complete(Answer.outdated(request));
    }
  }

  @Override
  public void retry() {
    round++;
    passed.values().removeIf(old -> round - old >= REPEAT_ROUNDS);
    if (changed) {
      stateChars = snapshot().length();
      changed = false;
    }
  }

  @Override
  public void receive(int from, String text) {
    if (text.startsWith(SEEN)) {
      String[] words = text.split(" ", 3);
      isCurrent(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
    } else {
      super.receive(from, text);
    }
  }

  @Override
  protected void handle(Forwarded attempt) {
    boolean isNew = !attempt.session().isEmpty() && !clients.containsKey(attempt.session());
    if (!isLeader()) {
      reply(attempt, "REFUSED", "" + lab.leaderHint());
    } else if (isNew && owners.contains(owner(attempt.session()))) {
      reply(attempt, KEY_IN_USE, "");
    } else if (isNew && isRefusedRead(attempt.request())) {
      reply(attempt, NO_SESSION, "");
    } else {
      super.handle(attempt);
    }
  }

  /** Returns whether a read gets no new session. Reads pass the limit of {@link #submit}. */
  private boolean isRefusedRead(Request request) {
    return request.method().equals("GET")
        && stateChars > MAX_STATE_CHARS
        && owners.stream().filter(name -> name.startsWith("n")).count() >= MAX_SESSIONS_WHEN_FULL;
  }

  /** Passes a request to the store, unless it is outdated or the store has just received it. */
  @Override
  protected void ask(Request request) {
    Passed now = new Passed(request.client(), request.number(), lab.leaderTerm());
    if (isCurrent(request.client(), request.number()) && passed.putIfAbsent(now, round) == null) {
      super.ask(request);
    }
  }

  @Override
  public void answer(int client, int number, String value) {
    passed.remove(new Passed(client, number, lab.leaderTerm()));
    if (isCurrent(client, number)
        && asked.stream().anyMatch(each -> each.request().client() == client)) {
      announce(client, number);
      super.answer(client, number, value);
    }
  }

  /**
   * Sends the number of an HTTP client to the other servers. Each server needs that number to
   * recognize a retry when the store is full, and to refuse a lower number as a later leader.
   */
  private void announce(int client, int number) {
    if (client < FIRST_CLIENT) {
      lab.broadcast(SEEN + client + " " + number);
    }
  }

  /** Notes a number, and returns whether it is the client's highest. Ends attempts below that. */
  private boolean isCurrent(int client, int number) {
    int current = highest.merge(client, number, Math::max);
    if (highest.size() > MAX_KNOWN_CLIENTS) {
      highest.remove(highest.keySet().iterator().next());
    }
    take(asked, each -> each.request().client() == client && each.request().number() < current)
        .forEach(attempt -> reply(attempt, OUTDATED, ""));
    return current == number;
  }

  @Override
  public void apply(String command) {
    changed = true;
    super.apply(command);
  }

  @Override
  protected void register(String session) {
    if (owners.add(owner(session))) {
      super.register(session);
    }
  }

  @Override
  public void restore(String snapshot) {
    stateChars = snapshot.length();
    owners.clear();
    super.restore(snapshot);
  }

  private static String owner(String session) {
    return session.contains("/") ? session.substring(0, session.lastIndexOf('/')) : session;
  }
}
