package io.raftlessons.emptypage.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.lesson5.PlainIngress;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.server.Server;
import io.raftlessons.emptypage.server.StateMachine;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/** Carries the attempts of each server's ingress to the leader's store, and the replies back. */
final class Node implements StateMachine, Store.StoreOutside, Ingress.IngressOutside {
  record Answer(int status, String text) {}

  /** The server that waits for the answer to a client's request, and the id of its attempt. */
  private record Asker(int server, String attempt, int number) {}

  static final Answer UNKNOWN = new Answer(503, "unknown: retry with the same Idempotency-Key");
  private static final int TIMEOUT_TICKS = 500;
  private static final int MAX_STATE_CHARS = 1_000_000; // a snapshot must fit into one packet

  private final int me;
  private final Server server;
  private final Store store;
  private final Ingress ingress;

  // An ingress gives each session a unique name. The log turns names into client ids (thesis 6.3).
  private final List<String> ownSessions = new ArrayList<>();
  private final List<String> replicatedSessions = new ArrayList<>();

  private final Map<Integer, Consumer<Answer>> callers = new HashMap<>(); // by call
  private final Map<String, Attempt> attempts = new HashMap<>(); // by a random id
  private final Map<Integer, Asker> askers = new HashMap<>(); // by client
  private final List<Runnable> refusals = new ArrayList<>();
  private int lastCall;
  private int stateChars; // the length of the last snapshot

  Node(int me, Server server) throws IOException {
    this.me = me;
    this.server = server;
    store = (Store) Main.part(PlainStore.class, this);
    ingress = (Ingress) Main.part(PlainIngress.class, me, Main.SERVERS, this);
  }

  void call(String name, String method, String key, String value, Consumer<Answer> caller) {
    if (stateChars > MAX_STATE_CHARS && !method.equals("GET")) {
      caller.accept(new Answer(507, "the store is full, and answers only reads"));
      return;
    }
    callers.put(++lastCall, caller);
    ingress.call(new Call(lastCall, name, method, key, value, TIMEOUT_TICKS));
  }

  /** Delivers refusals only here, because an ingress that retries at once would starve Raft. */
  void tick() {
    refusals.forEach(Runnable::run);
    refusals.clear();
    ingress.tick();
  }

  @Override
  public int newClient() {
    return clientOf(UUID.randomUUID().toString());
  }

  @Override
  public int clientOf(String idempotencyKey) {
    return register(ownSessions, UUID.nameUUIDFromBytes(idempotencyKey.getBytes(UTF_8)).toString());
  }

  /** Adds a name unless the list has it, and returns its position, counted from 1. */
  private static int register(List<String> sessions, String name) {
    if (!sessions.contains(name)) {
      sessions.add(name);
    }
    return sessions.indexOf(name) + 1;
  }

  @Override
  public void send(Attempt attempt) {
    String id = UUID.randomUUID().toString();
    attempts.put(id, attempt);
    Request request = attempt.request();
    String sender = ownSessions.get(request.client() - 1) + " " + request.number();
    String operation = String.join(" ", request.method(), request.key(), request.value());
    server.sendText(attempt.server(), String.join(" ", "attempt", id, sender, operation));
  }

  @Override
  public void receive(int from, String text) {
    String[] words = text.split(" ", -1);
    if (words[0].equals("attempt")) {
      Asker asker = new Asker(from, words[1], Integer.parseInt(words[3]));
      askStore(asker, words[2], words[4], words[5], words[6]);
      return;
    }
    Attempt attempt = attempts.remove(words[1]);
    if (attempt != null && words[0].equals("answered")) {
      ingress.answered(attempt, words[2]);
    } else if (attempt != null) {
      refusals.add(() -> ingress.refused(attempt, Integer.parseInt(words[2])));
    }
  }

  private void askStore(Asker asker, String session, String method, String key, String value) {
    int client = replicatedSessions.indexOf(session) + 1;
    if (isLeader() && client > 0) {
      askers.put(client, asker);
      store.request(new Request(client, asker.number(), method, key, value));
    } else {
      server.propose("session " + session); // a leader registers the session for the next attempt
      int leader = isLeader() ? me : Ingress.NOBODY;
      server.sendText(asker.server(), "refused " + asker.attempt() + " " + leader);
    }
  }

  @Override
  public void answer(int client, int number, String value) {
    Asker asker = askers.get(client);
    if (asker != null && asker.number() == number) {
      askers.remove(client);
      server.sendText(asker.server(), "answered " + asker.attempt() + " " + value);
    }
  }

  @Override
  public void done(int call, String value) {
    finish(call, value.isEmpty() ? new Answer(404, "no value") : new Answer(200, value));
  }

  @Override
  public void notDone(int call) {
    finish(call, new Answer(503, "not done: retry, and keep the Idempotency-Key"));
  }

  @Override
  public void unknown(int call) {
    finish(call, UNKNOWN);
  }

  private void finish(int call, Answer answer) {
    attempts.values().removeIf(attempt -> attempt.call() == call);
    Objects.requireNonNull(callers.remove(call), "a call has two outcomes").accept(answer);
  }

  @Override
  public boolean isLeader() {
    return server.isLeader();
  }

  @Override
  public void propose(String command) {
    server.propose("store " + command);
  }

  @Override
  public void read(int id) {
    server.read(id);
  }

  @Override
  public void readable(int id) {
    store.readable(id);
  }

  @Override
  public void apply(String command) {
    String[] words = command.split(" ", 2);
    if (words[0].equals("store")) {
      store.apply(words[1]);
    } else if (words[0].equals("session")) {
      register(replicatedSessions, words[1]);
    }
  }

  @Override
  public String snapshot() {
    String state = String.join("\n", replicatedSessions) + ";" + store.snapshot();
    stateChars = state.length();
    return state;
  }

  @Override
  public void restore(String state) {
    String[] parts = state.split(";", 2);
    stateChars = state.length();
    replicatedSessions.clear();
    replicatedSessions.addAll(parts[0].lines().toList());
    store.restore(parts[1]);
  }
}
