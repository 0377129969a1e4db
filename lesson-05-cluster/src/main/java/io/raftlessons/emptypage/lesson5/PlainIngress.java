package io.raftlessons.emptypage.lesson5;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Repeats one request for each call until the leader answers (thesis 6.2 and 6.3). */
public final class PlainIngress implements Ingress {
  /** Ticks between a refusal and the next attempt. */
  private static final int PAUSE = 4;

  /** A client id, and the number of its next request. */
  private record Session(int client, int number) {}

  /** A call that has no outcome yet. */
  private static final class OpenCall {
    final Call call;
    final Request request;
    int age; // in ticks
    int retryAge; // the age at which the next attempt is due
    int server; // the receiver of the latest attempt
    int unrefused; // the number of attempts that may take effect

    OpenCall(Call call, Session session) {
      this.call = call;
      request =
          new Request(session.client(), session.number(), call.method(), call.key(), call.value());
    }
  }

  private final int servers;
  private final IngressOutside outside;
  private final Map<Integer, OpenCall> calls = new TreeMap<>();
  private final Deque<Session> idle = new ArrayDeque<>();
  private int leader; // a guess

  public PlainIngress(int me, int servers, IngressOutside outside) {
    this.servers = servers;
    this.outside = outside;
    leader = me;
  }

  @Override
  public void call(Call call) {
    OpenCall open = new OpenCall(call, sessionFor(call));
    calls.put(call.id(), open);
    send(open);
  }

  private Session sessionFor(Call call) {
    if (!call.idempotencyKey().isEmpty()) {
      return new Session(outside.clientOf(call.idempotencyKey()), 1);
    }
    return idle.isEmpty() ? new Session(outside.newClient(), 1) : idle.pop();
  }

  private void send(OpenCall open) {
    open.server = leader;
    open.retryAge = open.age + ROUND_TRIP;
    open.unrefused++;
    outside.send(new Attempt(open.call.id(), leader, open.request));
  }

  @Override
  public void tick() {
    for (OpenCall open : List.copyOf(calls.values())) {
      int ticksLeft = open.call.timeout() - ++open.age;
      if (ticksLeft == 0) {
        giveUp(open);
      } else if (open.age > open.retryAge && ticksLeft > ROUND_TRIP) {
        if (leader == open.server) {
          leader = (leader + 1) % servers;
        }
        send(open);
      }
    }
  }

  private void giveUp(OpenCall open) {
    if (open.unrefused == 0) {
      close(open, open.request.number());
      outside.notDone(open.call.id());
    } else {
      calls.remove(open.call.id()); // the session ends, because its request stays open
      outside.unknown(open.call.id());
    }
  }

  @Override
  public void answered(Attempt attempt, String value) {
    leader = attempt.server();
    OpenCall open = calls.get(attempt.call());
    if (open != null) {
      close(open, open.request.number() + 1);
      outside.done(attempt.call(), value);
    }
  }

  @Override
  public void refused(Attempt attempt, int hint) {
    if (hint != NOBODY) {
      leader = hint;
    }
    OpenCall open = calls.get(attempt.call());
    if (open != null) {
      open.unrefused--;
      open.retryAge = open.age + PAUSE;
    }
  }

  private void close(OpenCall open, int nextNumber) {
    calls.remove(open.call.id());
    if (open.call.idempotencyKey().isEmpty()) {
      idle.push(new Session(open.request.client(), nextNumber));
    }
  }
}
