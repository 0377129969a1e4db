package io.raftlessons.emptypage.ingress.check;

import io.raftlessons.emptypage.check.CallGuard;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.IngressOutside;
import io.raftlessons.emptypage.ingress.check.IngressCall.Outcome;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The ingress of one node until its restart. Checks the arguments that the solution passes. */
final class IngressNode implements IngressOutside {
  /** The attempts of one call that end a run. Replies can make a flood grow exponentially. */
  private static final int MAX_ATTEMPTS = 1_000;

  private static final List<String> METHODS = List.of("GET", "PUT", "APPEND");

  final int id;

  /** The calls of this ingress. The id of a call is its position, counted from 1. */
  final List<IngressCall> calls = new ArrayList<>();

  private final IngressRun run;
  private final int servers;
  private final CallGuard guard;
  private final Map<Integer, Integer> attemptsByCall = new HashMap<>();

  /** Null until the solution's constructor has returned. */
  private @Nullable Ingress ingress;

  IngressNode(Implementation implementation, int id, int servers, IngressRun run) {
    this.id = id;
    this.servers = servers;
    this.run = run;
    guard = new CallGuard(implementation, "The ingress of " + Words.server(id));
  }

  void start(Ingress.Factory factory) {
    guard.call(() -> ingress = factory.start(id, servers, this));
  }

  void call(Consumer<Ingress> method) {
    run.countCall();
    guard.call(() -> method.accept(Objects.requireNonNull(ingress)));
  }

  private @Nullable IngressCall callWithId(int callId) {
    return callId >= 1 && callId <= calls.size() ? calls.get(callId - 1) : null;
  }

  @Override
  public int newClient() {
    return run.newClient();
  }

  @Override
  public int clientOf(String idempotencyKey) {
    return run.clientOf(idempotencyKey);
  }

  @Override
  public void send(Attempt attempt) {
    guard.effect(
        () -> {
          checkArguments(attempt);
          run.send(this, callWithId(attempt.call()), attempt);
          attemptsByCall.put(attempt.call(), attemptsByCall.getOrDefault(attempt.call(), 0) + 1);
        });
  }

  /** Ends the run after a flood. An endless loop of attempts is reported by the guard instead. */
  void checkFlood(Attempt attempt) {
    if (attemptsByCall.getOrDefault(attempt.call(), 0) > MAX_ATTEMPTS) {
      throw Rule.FEW_ATTEMPTS.broken(
          "The ingress of %s has sent more than %s attempts of one call.",
          Words.server(id), MAX_ATTEMPTS);
    }
  }

  private void checkArguments(Attempt attempt) {
    Request request = attempt.request();
    if (attempt.server() < 0 || attempt.server() >= servers) {
      throw new IllegalArgumentException(
          "there is no server " + attempt.server() + ". Send to one from 0 to " + (servers - 1));
    } else if (request.number() < 1) {
      throw new IllegalArgumentException(
          "the request has the number " + request.number() + ". Number requests from 1");
    } else if (!METHODS.contains(request.method())
        || request.key() == null
        || request.value() == null) {
      throw new IllegalArgumentException(
          "the store does not know the request "
              + IngressStory.command(request)
              + ". Pass the method, the key and the value of the call, in this order");
    }
  }

  @Override
  public void done(int call, String value) {
    report(call, Outcome.DONE, value);
  }

  @Override
  public void notDone(int call) {
    report(call, Outcome.NOT_DONE, "");
  }

  @Override
  public void unknown(int call) {
    report(call, Outcome.UNKNOWN, "");
  }

  private void report(int callId, Outcome outcome, String value) {
    guard.effect(
        () -> {
          IngressCall call = callWithId(callId);
          if (call == null) {
            throw Rule.ONE_OUTCOME.broken(
                "The ingress of %s reports \"%s\" for the id %s, which none of its calls has.",
                Words.server(id), outcome.words, callId);
          }
          run.report(call, outcome, value);
        });
  }
}
