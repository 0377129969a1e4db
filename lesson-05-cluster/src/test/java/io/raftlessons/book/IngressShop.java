package io.raftlessons.book;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.Ingress.IngressOutside;
import io.raftlessons.emptypage.lesson5.PlainIngress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * The ticket shop with ingresses in front of its stores. A test decides the fate of each attempt.
 */
abstract class IngressShop extends StoreShop {
  static final String ADA = "APPEND guests Ada";
  static final String BOB = "APPEND guests Bob";
  static final String NO_KEY = "";

  /** All attempts that the ingresses have made. */
  final List<Attempt> attempts = new ArrayList<>();

  /** The timeout of the next calls, in ticks. */
  int timeout = 100;

  private final List<OpenCall> calls = new ArrayList<>();
  private int nextClient = 7;

  Ingress ingressOn(ShopServer node) {
    return ingressOn(node, Implementation.ofIngress(PlainIngress::new));
  }

  Ingress ingressOn(ShopServer node, Implementation code) {
    return code.ingress().orElseThrow().start(node.id, 3, new Outside());
  }

  OpenCall call(Ingress ingress, String key, String request) {
    int id = calls.size();
    OpenCall call = new OpenCall(ingress, key.isEmpty() ? id : key);
    calls.add(call);
    history.sent(call.bar, request);
    String[] words = ShopHistory.words(request);
    ingress.call(new Call(id, key, words[0], words[1], words[2], timeout));
    return call;
  }

  /** Lets an attempt reach its server. The reply is lost unless the test runs the result. */
  Runnable serve(Attempt attempt) {
    Ingress ingress = calls.get(attempt.call()).ingress;
    ShopServer server = List.of(s0, s1, s2).get(attempt.server());
    if (!up.contains(server)) {
      return () -> {};
    }
    if (!server.isLeader()) {
      int hint =
          up.stream()
              .filter(ShopServer::isLeader)
              .map(leader -> leader.id)
              .findAny()
              .orElse(Ingress.NOBODY);
      return () -> ingress.refused(attempt, hint);
    }
    on(server).request(attempt.request());
    exchange();
    Optional<String> answer = on(server).answerTo(attempt.request());
    return () -> answer.ifPresent(value -> ingress.answered(attempt, value));
  }

  /** A customer's call. Its outcome is "done: " with the answer, "not done" or "unknown". */
  final class OpenCall {
    private final Ingress ingress;

    /** The call's id in the history. All calls with one idempotency key share a bar. */
    private final Object bar;

    private final Queue<Attempt> travelling = new ArrayDeque<>();
    private String outcome;

    private OpenCall(Ingress ingress, Object bar) {
      this.ingress = ingress;
      this.bar = bar;
    }

    /** Lets time pass on the ingress, and takes this call's next attempt out of the network. */
    Attempt nextAttempt() {
      assertThat(awaitAttempt()).as("a further attempt").isTrue();
      return travelling.remove();
    }

    /** Delivers all further attempts and their replies, and returns the outcome. */
    String finish() {
      while (awaitAttempt()) {
        serve(travelling.remove()).run();
      }
      return outcome;
    }

    /** Loses all further attempts, and returns the outcome. */
    String finishInSilence() {
      while (awaitAttempt()) {
        travelling.remove();
      }
      return outcome;
    }

    private boolean awaitAttempt() {
      for (int tick = 0; outcome == null && travelling.isEmpty(); tick++) {
        assertThat(tick).as("ticks without an outcome").isLessThan(timeout);
        ingress.tick();
      }
      return outcome == null;
    }
  }

  private final class Outside implements IngressOutside {
    @Override
    public int newClient() {
      int client = nextClient;
      nextClient += 10; // leaves out the clients of the keys
      return client;
    }

    @Override
    public int clientOf(String key) {
      return Map.of("order-17", 9, "order-18", 10, ADA, 11).get(key);
    }

    @Override
    public void send(Attempt attempt) {
      attempts.add(attempt);
      calls.get(attempt.call()).travelling.add(attempt);
    }

    @Override
    public void done(int call, String value) {
      calls.get(call).outcome = "done: " + value;
      history.answered(calls.get(call).bar, value);
    }

    @Override
    public void notDone(int call) {
      calls.get(call).outcome = "not done";
      history.notDone(call); // the bar of a key stays, because another call may take effect
    }

    @Override
    public void unknown(int call) {
      calls.get(call).outcome = "unknown";
    }
  }
}
