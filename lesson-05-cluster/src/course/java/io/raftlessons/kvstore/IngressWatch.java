package io.raftlessons.kvstore;

import static io.raftlessons.emptypage.members.MemberServer.MAX_SERVERS;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.Ingress.IngressOutside;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.LabServer;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Wraps an ingress for {@code ./lab raft run}: loses answers on request, reports mistakes, and
 * refuses each attempt for a server that does not run.
 */
final class IngressWatch implements Ingress.Factory {
  private static final int MAX_REFUSALS = 10_000;
  private static final Pattern REQUEST =
      Pattern.compile("(GET|PUT|APPEND) [a-zA-Z0-9]+ [a-zA-Z0-9]*");

  private final LabServer lab;
  private final Ingress.Factory newIngress;
  private final Map<Integer, LabCall> calls = new TreeMap<>();

  /** The attempts that are refused in the next tick. */
  private final List<Attempt> refusals = new ArrayList<>();

  IngressWatch(LabServer lab, Ingress.Factory newIngress) {
    this.lab = lab;
    this.newIngress = newIngress;
  }

  void watch(int id, LabCall call) {
    calls.put(id, call);
  }

  @Override
  public Ingress start(int me, int servers, IngressOutside outside) {
    return new WatchedIngress(newIngress.start(me, servers, new WatchedOutside(outside)));
  }

  private final class WatchedIngress implements Ingress {
    private final Ingress ingress;

    WatchedIngress(Ingress ingress) {
      this.ingress = ingress;
    }

    @Override
    public void call(Call call) {
      ingress.call(call);
    }

    @Override
    public void tick() {
      List<Attempt> due = List.copyOf(refusals);
      refusals.clear();
      due.forEach(attempt -> ingress.refused(attempt, Ingress.NOBODY));
      ingress.tick();
      calls.values().forEach(call -> call.tick(Answer.NO_OUTCOME));
      calls.values().removeIf(LabCall::hasEnded);
    }

    @Override
    public void answered(Attempt attempt, String value) {
      LabCall call = calls.get(attempt.call());
      if (call == null || !call.losesAnswer()) {
        ingress.answered(attempt, value);
      }
    }

    @Override
    public void refused(Attempt attempt, int leader) {
      ingress.refused(attempt, leader);
    }
  }

  private final class WatchedOutside implements IngressOutside {
    private final IngressOutside outside;

    WatchedOutside(IngressOutside outside) {
      this.outside = outside;
    }

    @Override
    public void send(Attempt attempt) {
      Request request = attempt.request();
      String text = String.join(" ", request.method(), request.key(), request.value());
      if (attempt.server() < 0
          || attempt.server() >= MAX_SERVERS
          || !REQUEST.matcher(text).matches()) {
        throw new IllegalArgumentException("no such server or request: " + attempt);
      }
      if (lab.runs(attempt.server())) {
        outside.send(attempt);
      } else if (refusals.size() < MAX_REFUSALS) {
        refusals.add(attempt);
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
      outside.done(call, value);
    }

    @Override
    public void notDone(int call) {
      outside.notDone(call);
    }

    @Override
    public void unknown(int call) {
      outside.unknown(call);
    }
  }
}
