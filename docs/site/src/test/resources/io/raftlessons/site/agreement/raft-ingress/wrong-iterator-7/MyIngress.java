package io.raftlessons.emptypage.lesson5;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/** Reports a timeout as "not done". */
public final class MyIngress implements Ingress {
  private record Open(Call call, Request request, long began) {}

  private final int servers;
  private final IngressOutside outside;
  private final Map<Integer, Open> open = new HashMap<>();
  private final Deque<Attempt> retries = new ArrayDeque<>();
  private long now;

  public MyIngress(int me, int servers, IngressOutside outside) {
    this.servers = servers;
    this.outside = outside;
  }

  @Override
  public void call(Call call) {
    String key = call.idempotencyKey();
    int client = key.isEmpty() ? outside.newClient() : outside.clientOf(key);
    Request request = new Request(client, 1, call.method(), call.key(), call.value());
    open.put(call.id(), new Open(call, request, now));
    outside.send(new Attempt(call.id(), 0, request));
  }

  @Override
  public void tick() {
    now++;
    for (Iterator<Open> calls = open.values().iterator(); calls.hasNext(); ) {
      Open each = calls.next();
      if (now - each.began() == each.call().timeout()) {
        calls.remove();
        outside.notDone(each.call().id());
      }
    }
    for (Iterator<Attempt> due = retries.iterator(); now % 5 == 0 && due.hasNext(); due.remove()) {
      Attempt attempt = due.next();
      if (open.containsKey(attempt.call())) {
        outside.send(attempt);
      }
    }
  }

  @Override
  public void answered(Attempt attempt, String value) {
    if (open.remove(attempt.call()) != null) {
      outside.done(attempt.call(), value);
    }
  }

  @Override
  public void refused(Attempt attempt, int leader) {
    int server = leader == NOBODY ? (attempt.server() + 1) % servers : leader;
    retries.add(new Attempt(attempt.call(), server, attempt.request()));
  }
}
