package io.raftlessons.emptypage.run.ingress;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.Service;
import io.raftlessons.emptypage.run.ingress.Forwarded.Reply;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The service of lesson 5, around the student's {@link Store}. An ingress sends attempts to the
 * servers. The leader passes them to its store, and the other servers refuse them.
 *
 * <p>This class remembers no answers. A retry reaches the store again, which must recognize it.
 */
public final class StoreService implements Service {
  /** Marks the store's commands, so that none looks like a no-op or a configuration. */
  private static final String PREFIX = "store ";

  /** Marks the commands that add a name to the {@link SessionTable}. */
  private static final String REGISTER = "session ";

  /** Marks the message {@code SEEN CLIENT NUMBER}. */
  private static final String SEEN = "SEEN ";

  /** The sessions without a key up to which a full store still registers a session for a read. */
  static final int MAX_SESSIONS_WHEN_FULL = 1_000;

  /** The rounds of {@link #retry} after which the leader passes a repeated request on again. */
  private static final int REPEAT_ROUNDS = 5;

  /** The rounds after which the leader forgets a request that nobody repeats. */
  private static final int FORGET_ROUNDS = 100;

  private static final int MAX_KNOWN_CLIENTS = 10_000;

  /** The length of a queue of attempts. The oldest attempt of a full queue gets no reply. */
  private static final int MAX_WAITING = 256;

  /** A request that this server has passed to its store, in a term and a round of retries. */
  private record Asked(int number, int term, long round, Queue<Forwarded> attempts) {}

  private final Host host;
  private final Store store;
  private final SessionTable sessions = new SessionTable();

  /** Handles the calls that name no client. */
  private final IngressDriver ingress;

  /** Handles the calls that name a client. Its ingress is always ours. */
  private final IngressDriver clientIngress;

  /** The attempts that wait until their sessions are in the table. */
  private final Queue<Forwarded> unregistered = new ArrayDeque<>();

  /** The request of each client that waits for an answer of this server's store. */
  private final Map<Integer, Asked> asked = new HashMap<>();

  /** The highest number that this server has seen of each client, in the order of last use. */
  private final Map<Integer, Integer> highest = new LinkedHashMap<>(16, 0.75f, true);

  private long round;

  /** The length of the snapshot when it was last measured. */
  private int size;

  /** Whether the state has changed after {@link #size} was measured. */
  private boolean changed;

  public StoreService(
      Host host,
      Function<StoreOutside, Store> constructor,
      IngressDriver ingress,
      IngressDriver clientIngress) {
    this.host = host;
    this.ingress = ingress;
    this.clientIngress = clientIngress;
    store = constructor.apply(new RealOutside());
  }

  @Override
  public void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
    boolean writes = !request.method().equals("GET");
    // A read needs no key. An ingress may assume that equal keys mean equal requests.
    String key =
        writes && !options.idempotencyKey().isEmpty()
            ? SessionTable.withDigest(options.idempotencyKey(), request)
            : "";
    String session = SessionTable.nameOfKey(key);
    // A retry passes the limit, because its first copy may have been applied.
    boolean isRetry =
        key.isEmpty()
            ? highest.getOrDefault(request.client(), -1) == request.number()
            : sessions.id(session).isPresent();
    if (size > MAX_STATE_CHARS && writes && !isRetry) {
      answer.complete(STATE_FULL);
    } else if (!key.isEmpty() && sessions.conflicts(session)) {
      answer.complete(Answer.KEY_IN_USE);
    } else if (request.client() == HttpApi.NO_CLIENT) {
      ingress.call(request, new CallOptions(key, options.lostAnswers()), answer);
    } else if (isCurrent(request.client(), request.number())) {
      if (host.leaderTerm() == 0) {
        announce(request.client(), request.number());
      }
      clientIngress.call(request, options, answer);
    } else {
      answer.complete(Answer.outdated(request));
    }
  }

  @Override
  public void tick() {
    ingress.tick();
    clientIngress.tick();
  }

  @Override
  public void retry() {
    round++;
    if (changed) {
      size = snapshot().length();
      changed = false;
    }
    asked.values().removeIf(old -> round - old.round() > FORGET_ROUNDS);
    if (host.leaderTerm() == 0) {
      while (!unregistered.isEmpty()) {
        handle(unregistered.remove());
      }
    }
  }

  @Override
  public void receive(int from, String text) {
    String[] words = text.split(" ", 3);
    if (text.startsWith(Forwarded.MARK)) {
      handle(Forwarded.parse(from, text));
    } else if (text.startsWith(SEEN)) {
      isCurrent(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
    } else {
      ingress.receive(Reply.valueOf(words[0]), Long.parseLong(words[1]), words[2]);
      clientIngress.receive(Reply.valueOf(words[0]), Long.parseLong(words[1]), words[2]);
    }
  }

  /** Refuses an attempt only before the store has seen it, so a refused one never takes effect. */
  private void handle(Forwarded attempt) {
    String session = attempt.session();
    OptionalInt client =
        session.isEmpty() ? OptionalInt.of(attempt.request().client()) : sessions.id(session);
    if (host.leaderTerm() == 0) {
      reply(attempt, Reply.REFUSED, Integer.toString(host.leaderHint().orElse(Ingress.NOBODY)));
    } else if (client.isEmpty() && isRefusedRead(attempt.request())) {
      reply(attempt, Reply.NO_SESSION, "");
    } else if (client.isEmpty()) {
      enqueue(unregistered, attempt);
      host.propose(REGISTER + session);
    } else if (sessions.conflicts(session)) {
      reply(attempt, Reply.KEY_IN_USE, "");
    } else {
      ask(client.getAsInt(), attempt);
    }
  }

  /** Returns whether a read gets no new session. Reads pass the limit of {@link #submit}. */
  private boolean isRefusedRead(Request request) {
    return request.method().equals("GET")
        && size > MAX_STATE_CHARS
        && sessions.countWithoutKey() >= MAX_SESSIONS_WHEN_FULL;
  }

  /**
   * Sends the number of an HTTP client to the other servers. Each server needs that number to
   * recognize a retry when the store is full, and to refuse a lower number as a later leader.
   */
  private void announce(int client, int number) {
    if (client < SessionTable.FIRST_ID) {
      host.broadcast(SEEN + client + " " + number);
    }
  }

  /** Passes a request to the store of a leader, unless the store has just received it. */
  private void ask(int client, Forwarded attempt) {
    Request request = attempt.request();
    if (!isCurrent(client, request.number())) {
      reply(attempt, Reply.OUTDATED, "");
      return;
    }
    Asked last = asked.get(client);
    Queue<Forwarded> attempts = last == null ? new ArrayDeque<>() : last.attempts();
    enqueue(attempts, attempt);
    if (last == null || last.term() != host.leaderTerm() || round - last.round() >= REPEAT_ROUNDS) {
      asked.put(client, new Asked(request.number(), host.leaderTerm(), round, attempts));
      store.request(
          new Request(client, request.number(), request.method(), request.key(), request.value()));
    }
  }

  private static void enqueue(Queue<Forwarded> queue, Forwarded attempt) {
    queue.add(attempt);
    if (queue.size() > MAX_WAITING) {
      queue.remove();
    }
  }

  private void reply(Forwarded attempt, Reply kind, String text) {
    host.send(attempt.from(), attempt.reply(kind, text));
  }

  /**
   * Notes a client's number, and ends the client's open request if that has a lower number. Returns
   * false if the client has used a higher number.
   */
  private boolean isCurrent(int client, int number) {
    boolean current = highest.merge(client, number, Math::max) == number;
    if (highest.size() > MAX_KNOWN_CLIENTS) {
      highest.remove(highest.keySet().iterator().next());
    }
    Asked last = asked.get(client);
    if (last != null && last.number() < number) {
      asked.remove(client);
      last.attempts().forEach(attempt -> reply(attempt, Reply.OUTDATED, ""));
    }
    return current;
  }

  @Override
  public void apply(String command) {
    if (command.startsWith(PREFIX)) {
      changed = true;
      store.apply(command.substring(PREFIX.length()));
    } else if (command.startsWith(REGISTER)) {
      changed = true;
      sessions.register(command.substring(REGISTER.length()));
      List<Forwarded> ready =
          unregistered.stream().filter(each -> sessions.id(each.session()).isPresent()).toList();
      unregistered.removeAll(ready);
      ready.forEach(this::handle);
    }
  }

  @Override
  public void readable(int id) {
    store.readable(id);
  }

  @Override
  public String snapshot() {
    return sessions.snapshot(store.snapshot());
  }

  @Override
  public void restore(String snapshot) {
    size = snapshot.length();
    store.restore(sessions.restore(snapshot));
  }

  /** No method calls the store, so that calls to the store never overlap. */
  private final class RealOutside implements StoreOutside {
    @Override
    public boolean isLeader() {
      return host.leaderTerm() != 0;
    }

    @Override
    public void propose(String command) {
      host.propose(PREFIX + command);
    }

    @Override
    public void read(int id) {
      host.read(id);
    }

    @Override
    public void answer(int client, int number, String value) {
      Asked last = asked.get(client);
      if (isCurrent(client, number) && last != null && last.number() == number) {
        asked.remove(client);
        announce(client, number);
        last.attempts().forEach(attempt -> reply(attempt, Reply.ANSWERED, value));
      }
    }
  }
}
