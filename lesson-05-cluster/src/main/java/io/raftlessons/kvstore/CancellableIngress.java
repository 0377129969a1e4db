package io.raftlessons.kvstore;

import static io.raftlessons.emptypage.members.MemberServer.MAX_SERVERS;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.Ingress.IngressOutside;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs any {@link Ingress}, and adds a way to cancel a call, for example when the store is full.
 *
 * <p>An ingress retries until it has an answer, so this class cancels with a made-up answer. An
 * ingress may cache that answer for the call's idempotency key. So after each cancellation, all
 * keys get a new suffix, which only the ingress sees.
 */
final class CancellableIngress implements IngressOutside {
  /** Receives the decisions of the ingress. */
  interface Listener {
    void send(Attempt attempt);

    void finish(int call, Outcome outcome);
  }

  /** The made-up answer. A store answers only with letters and digits. */
  static final String CANCELLED = "?";

  private static final int MAX_DELAYED_REPLIES = 10_000;

  private final SessionNames names;
  private final Listener listener;
  private final Ingress ingress;

  /** The replies for the next tick. An ingress that retries at once would otherwise starve Raft. */
  private final List<Runnable> delayedReplies = new ArrayList<>();

  private long cancellations;
  private boolean hasStarted; // false while the constructor of the ingress runs

  CancellableIngress(int me, Ingress.Factory newIngress, SessionNames names, Listener listener) {
    this.names = names;
    this.listener = listener;
    ingress = newIngress.start(me, MAX_SERVERS, this);
    hasStarted = true;
  }

  void call(Call call) {
    String key = call.idempotencyKey();
    if (!key.isEmpty() && cancellations > 0) {
      key += "/" + cancellations;
    }
    ingress.call(new Call(call.id(), key, call.method(), call.key(), call.value(), call.timeout()));
  }

  /** Stops the retries of a call. The ingress takes the attempt's server for the leader. */
  void cancel(Attempt attempt) {
    cancellations++;
    ingress.answered(attempt, CANCELLED);
  }

  /** Ends an attempt for which no caller waits, without misleading the ingress about the leader. */
  void discard(Attempt attempt, int leader) {
    if (attempt.server() == leader) {
      delay(() -> cancel(attempt));
    } else {
      refused(attempt, leader);
    }
  }

  void answered(Attempt attempt, String value) {
    ingress.answered(attempt, value);
  }

  void refused(Attempt attempt, int leader) {
    delay(() -> ingress.refused(attempt, leader));
  }

  void tick() {
    List<Runnable> due = List.copyOf(delayedReplies);
    delayedReplies.clear();
    due.forEach(Runnable::run);
    ingress.tick();
  }

  private void delay(Runnable reply) {
    if (delayedReplies.size() < MAX_DELAYED_REPLIES) {
      delayedReplies.add(reply);
    }
  }

  // The methods that the ingress calls

  @Override
  public int newClient() {
    return names.newLocalId();
  }

  @Override
  public int clientOf(String idempotencyKey) {
    return names.localIdOf(idempotencyKey);
  }

  @Override
  public void send(Attempt attempt) {
    if (hasStarted) {
      listener.send(attempt);
    } else {
      refused(attempt, Ingress.NOBODY); // the listener and its server are still being constructed
    }
  }

  @Override
  public void done(int call, String value) {
    listener.finish(call, value.equals(CANCELLED) ? Outcome.UNKNOWN : Outcome.done(value));
  }

  @Override
  public void notDone(int call) {
    listener.finish(call, Outcome.NOT_DONE);
  }

  @Override
  public void unknown(int call) {
    listener.finish(call, Outcome.UNKNOWN);
  }
}
