package io.raftlessons.kvstore;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs any {@link Ingress} for a store that needs the numbers 1, 2, 3 and so on from each client.
 *
 * <p>The interface {@link Store} promises such numbers. But an ingress may skip a number, a full
 * store rejects one, and an expired session comes back as a new client in the middle of its
 * numbers. So this class moves each request into a session of its own choice, and continues a
 * session only soon after an answer. A store that accepts gaps, such as ours, runs without it.
 */
final class GaplessIngress implements Ingress {
  /** The time after which an idle session is dropped, long before it can expire. */
  private static final int IDLE_MILLIS = Sessions.LIFETIME_MILLIS / 2;

  private record IdleSession(int client, int nextNumber, long sinceMillis) {}

  /** A request of the ingress, and the request that the store gets in its place. */
  private static final class Replacement {
    final Request original;
    final Request sent;
    boolean isAnswered;

    Replacement(Request original, Request sent) {
      this.original = original;
      this.sent = sent;
    }
  }

  private record OpenCall(Call call, Map<Request, Replacement> byOriginal) {}

  private final IngressOutside outside;
  private final LongSupplier millis;
  private final Map<Integer, OpenCall> calls = new TreeMap<>();
  private final Deque<IdleSession> idle = new ArrayDeque<>();
  private final Ingress ingress;

  private GaplessIngress(
      Function<IngressOutside, Ingress> newIngress, IngressOutside outside, LongSupplier millis) {
    this.outside = outside;
    this.millis = millis;
    ingress = newIngress.apply(new ReplacingOutside());
  }

  /** Returns the given factory if the store accepts gaps, and otherwise one that closes them. */
  static Factory ifNeeded(
      Factory newIngress, Function<StoreOutside, Store> newStore, LongSupplier millis) {
    if (answersTo(newStore, 1, 1, 2, 2).equals(answersTo(newStore, 3, 3, 700, 700))) {
      return newIngress;
    }
    return (me, servers, outside) ->
        new GaplessIngress(inner -> newIngress.start(me, servers, inner), outside, millis);
  }

  /** Returns the answers of an empty store to appends of one client with the given numbers. */
  private static List<String> answersTo(Function<StoreOutside, Store> newStore, int... numbers) {
    List<String> answers = new ArrayList<>();
    try {
      StoreWithoutRaft store = new StoreWithoutRaft(newStore);
      for (int number : numbers) {
        answers.add(store.execute(new Request(Sessions.FIRST_CLIENT, number, "APPEND", "k", "x")));
      }
    } catch (Throwable e) {
      answers.add(e.getClass().getName()); // a store may fail at a gap, which is a result too
    }
    return answers;
  }

  @Override
  public void call(Call call) {
    calls.put(call.id(), new OpenCall(call, new LinkedHashMap<>()));
    ingress.call(call);
  }

  @Override
  public void tick() {
    long now = millis.getAsLong();
    idle.removeIf(session -> now - session.sinceMillis() > IDLE_MILLIS);
    ingress.tick();
  }

  @Override
  public void answered(Attempt attempt, String value) {
    withReplacementOf(
        attempt,
        replacement -> {
          replacement.isAnswered |= !value.equals(CancellableIngress.CANCELLED);
          ingress.answered(with(attempt, replacement.original), value);
        });
  }

  @Override
  public void refused(Attempt attempt, int leader) {
    withReplacementOf(
        attempt, replacement -> ingress.refused(with(attempt, replacement.original), leader));
  }

  /** Runs the action unless the attempt's call has ended. The reply then counts as lost. */
  private void withReplacementOf(Attempt sent, Consumer<Replacement> action) {
    OpenCall open = calls.get(sent.call());
    if (open != null) {
      open.byOriginal().values().stream()
          .filter(replacement -> replacement.sent.equals(sent.request()))
          .findFirst()
          .ifPresent(action);
    }
  }

  private static Attempt with(Attempt attempt, Request request) {
    return new Attempt(attempt.call(), attempt.server(), request);
  }

  /** Chooses a session. {@link SessionNames} overrules the choice for an idempotency key. */
  private Replacement replace(Request request, Call call) {
    IdleSession session = call.idempotencyKey().isEmpty() ? idle.poll() : null;
    int client = session == null ? outside.newClient() : session.client();
    int number = session == null ? 1 : session.nextNumber();
    return new Replacement(
        request, new Request(client, number, request.method(), request.key(), request.value()));
  }

  private void close(int call) {
    OpenCall open = calls.remove(call);
    if (open == null || !open.call().idempotencyKey().isEmpty()) {
      return;
    }
    for (Replacement each : open.byOriginal().values()) {
      if (each.isAnswered) {
        idle.push(new IdleSession(each.sent.client(), each.sent.number() + 1, millis.getAsLong()));
      }
    }
  }

  private final class ReplacingOutside implements IngressOutside {
    @Override
    public void send(Attempt attempt) {
      OpenCall open = calls.get(attempt.call());
      if (open != null) { // the forwarder carries no other attempt
        Replacement replacement =
            open.byOriginal()
                .computeIfAbsent(attempt.request(), each -> replace(each, open.call()));
        outside.send(with(attempt, replacement.sent));
      }
    }

    @Override
    public int newClient() {
      return outside.newClient();
    }

    @Override
    public int clientOf(String idempotencyKey) {
      return outside.clientOf(idempotencyKey);
    }

    @Override
    public void done(int call, String value) {
      close(call);
      outside.done(call, value);
    }

    @Override
    public void notDone(int call) {
      close(call);
      outside.notDone(call);
    }

    @Override
    public void unknown(int call) {
      close(call);
      outside.unknown(call);
    }
  }
}
