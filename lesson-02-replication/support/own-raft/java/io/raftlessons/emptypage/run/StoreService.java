package io.raftlessons.emptypage.run;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The service of lesson 5, around the student's {@link Store}. A follower forwards a request to all
 * servers. The leader passes it to its store, and sends the store's answer to all servers.
 *
 * <p>This class remembers no answers. A retry reaches the store again, which must recognize it.
 */
final class StoreService implements Service {
  /** Marks the store's commands, so that none looks like a no-op or a configuration. */
  private static final String PREFIX = "store ";

  /** The rounds of {@link #retry} after which the leader repeats an unanswered request. */
  private static final int REPEAT_ROUNDS = 5;

  private static final int MAX_KNOWN_CLIENTS = 10_000;

  private record Call(Request request, CompletableFuture<Answer> answer) {}

  /** A request that this server has passed to its store, in a term and a round of retries. */
  private record Asked(int number, int term, long round) {}

  private final Host host;
  private final ClientPool pool;
  private final Store store;

  /** The calls that name no client, and wait for a client of the pool. */
  private final Queue<Call> unassigned = new ArrayDeque<>();

  /** The open request of each client of this server. */
  private final Map<Integer, Call> open = new LinkedHashMap<>();

  /** The request of each client that waits for an answer of this server's store. */
  private final Map<Integer, Asked> asked = new HashMap<>();

  /** The highest number that this server has seen of each client, in the order of last use. */
  private final Map<Integer, Integer> highest = new LinkedHashMap<>(16, 0.75f, true);

  private long round;

  /** The length of the store's snapshot when it was last measured. */
  private int size;

  /** Whether the store has changed after {@link #size} was measured. */
  private boolean changed;

  StoreService(Host host, ClientPool pool, Function<StoreOutside, Store> constructor) {
    this.host = host;
    this.pool = pool;
    for (Request request : pool.lastRequests()) {
      open.put(request.client(), new Call(request, new CompletableFuture<>()));
    }
    store = constructor.apply(new RealOutside());
  }

  @Override
  public void submit(Request request, CompletableFuture<Answer> answer) {
    // A retry passes the limit, because its first copy may have been applied.
    boolean isRetry = highest.getOrDefault(request.client(), -1) == request.number();
    if (size > MAX_STATE_CHARS && !request.method().equals("GET") && !isRetry) {
      answer.complete(STATE_FULL);
    } else if (request.client() == HttpApi.NO_CLIENT) {
      unassigned.add(new Call(request, answer));
      assign();
    } else if (isCurrent(request.client(), request.number())) {
      Call earlier = open.put(request.client(), new Call(request, answer));
      if (earlier != null) {
        var unused = answer.thenAccept(earlier.answer()::complete);
      }
      offer(request);
    } else {
      answer.complete(outdated(request));
    }
  }

  /** Gives waiting calls to the idle clients of the pool. */
  private void assign() {
    unassigned.removeIf(call -> call.answer().isDone());
    try {
      while (!unassigned.isEmpty()) {
        Optional<Request> next = pool.assign(unassigned.element().request(), open::containsKey);
        if (next.isEmpty()) {
          return;
        }
        open.put(next.get().client(), new Call(next.get(), unassigned.remove().answer()));
        offer(next.get());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void retry() {
    round++;
    if (changed) {
      size = store.snapshot().length();
      changed = false;
    }
    asked.values().removeIf(old -> old.term() != host.leaderTerm());
    // A client of the pool repeats its request even after the HTTP request has timed out.
    open.values()
        .removeIf(call -> call.answer().isDone() && call.request().client() < ClientPool.FIRST_ID);
    List.copyOf(open.values()).forEach(call -> offer(call.request()));
    assign();
  }

  private void offer(Request request) {
    if (host.leaderTerm() != 0) {
      ask(request);
    } else {
      Envelope.Builder envelope = Envelope.newBuilder();
      envelope.getForwardBuilder().setCommand(ByteString.copyFromUtf8(ClientPool.format(request)));
      host.broadcast(envelope);
    }
  }

  @Override
  public void receive(Envelope envelope) {
    if (envelope.hasForward()) {
      ask(ClientPool.parse(envelope.getForward().getCommand().toStringUtf8()));
    } else {
      String[] words = envelope.getForwardReply().getResult().toStringUtf8().split(" ", 3);
      finish(Integer.parseInt(words[0]), Integer.parseInt(words[1]), words[2]);
      assign();
    }
  }

  /** Passes a request to the store of a leader, unless the store has just received it. */
  private void ask(Request request) {
    if (!isCurrent(request.client(), request.number()) || host.leaderTerm() == 0) {
      return;
    }
    Asked last = asked.get(request.client());
    if (last == null
        || last.number() != request.number()
        || last.term() != host.leaderTerm()
        || round - last.round() >= REPEAT_ROUNDS) {
      asked.put(request.client(), new Asked(request.number(), host.leaderTerm(), round));
      store.request(request);
    }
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
    Call call = open.get(client);
    if (call != null && call.request().number() < number) {
      open.remove(client);
      call.answer().complete(outdated(call.request()));
    }
    return current;
  }

  private static Answer outdated(Request request) {
    return new Answer(
        409,
        "client %d has already used a higher number than %d. Use its next number, or another client"
            .formatted(request.client(), request.number()));
  }

  private void finish(int client, int number, String value) {
    Call call = isCurrent(client, number) ? open.get(client) : null;
    if (call == null || call.request().number() != number) {
      return;
    }
    open.remove(client);
    if (call.request().method().equals("PUT")) {
      call.answer().complete(Answer.OK);
    } else {
      call.answer()
          .complete(
              value.isEmpty() ? Answer.noValue(call.request().key()) : new Answer(200, value));
    }
  }

  @Override
  public void apply(String command) {
    if (command.startsWith(PREFIX)) {
      changed = true;
      store.apply(command.substring(PREFIX.length()));
      assign();
    }
  }

  @Override
  public void readable(int id) {
    store.readable(id);
    assign();
  }

  @Override
  public String snapshot() {
    return store.snapshot();
  }

  @Override
  public void restore(String snapshot) {
    size = snapshot.length();
    store.restore(snapshot);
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
        Envelope.Builder envelope = Envelope.newBuilder();
        String reply = client + " " + number + " " + value;
        envelope.getForwardReplyBuilder().setResult(ByteString.copyFromUtf8(reply));
        host.broadcast(envelope);
        finish(client, number, value);
      }
    }
  }
}
