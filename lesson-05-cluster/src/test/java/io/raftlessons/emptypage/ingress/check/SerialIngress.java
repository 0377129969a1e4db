package io.raftlessons.emptypage.ingress.check;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A slow but right ingress that shares no code with our solution. It has one session, serves its
 * calls in turn, acts only at ticks, ignores hints, and starts each call's search at its own
 * server.
 */
public final class SerialIngress implements Ingress {
  private static final int PATIENCE = 3 * ROUND_TRIP;

  private record Queued(Call call, int deadline, Request request) {}

  private final int me;
  private final int servers;
  private final IngressOutside outside;
  private final int client;
  private final Deque<Queued> queue = new ArrayDeque<>();
  private int lastNumber;
  private int now;

  // The state of the first call in the queue.
  private int attempts;
  private int refusals;
  private int nextAttemptTick;

  public SerialIngress(int me, int servers, IngressOutside outside) {
    this.me = me;
    this.servers = servers;
    this.outside = outside;
    client = outside.newClient();
  }

  @Override
  public void call(Call call) {
    boolean hasKey = !call.idempotencyKey().isEmpty();
    int session = hasKey ? outside.clientOf(call.idempotencyKey()) : client;
    int number = hasKey ? 1 : ++lastNumber;
    Request request = new Request(session, number, call.method(), call.key(), call.value());
    queue.add(new Queued(call, now + call.timeout(), request));
  }

  @Override
  public void tick() {
    now++;
    for (Queued queued : List.copyOf(queue)) {
      if (now == queued.deadline()) {
        int id = queued.call().id();
        if (isFirst(id) && refusals < attempts) {
          outside.unknown(id);
        } else {
          outside.notDone(id);
        }
        remove(queued);
      }
    }
    if (!queue.isEmpty() && now >= nextAttemptTick) {
      Queued first = queue.element();
      outside.send(new Attempt(first.call().id(), (me + attempts++) % servers, first.request()));
      nextAttemptTick = now + PATIENCE;
    }
  }

  @Override
  public void answered(Attempt attempt, String value) {
    if (isFirst(attempt.call())) {
      outside.done(attempt.call(), value);
      remove(queue.element());
    }
  }

  @Override
  public void refused(Attempt attempt, int leader) {
    if (isFirst(attempt.call())) {
      refusals++;
      nextAttemptTick = now + 2;
    }
  }

  private boolean isFirst(int call) {
    return !queue.isEmpty() && queue.element().call().id() == call;
  }

  private void remove(Queued queued) {
    if (isFirst(queued.call().id())) {
      attempts = 0;
      refusals = 0;
      nextAttemptTick = now;
    }
    queue.remove(queued);
  }
}
