package io.raftlessons.emptypage.ingress.check;

import static io.raftlessons.emptypage.ingress.Ingress.ROUND_TRIP;

import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.check.IngressCall.Operation;
import io.raftlessons.emptypage.ingress.check.IngressCall.Outcome;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Hints;
import io.raftlessons.emptypage.ingress.check.IngressPlan.NewCall;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of the ingress: compares the outcomes of calls with what the store has done.
 */
final class IngressReferee {
  /** The shortest timeout of a call that a healthy group must get done. */
  static final int PATIENT_TIMEOUT = 300;

  /** The part of such a timeout for each open call of the node, which may serve them in turn. */
  static final int TICKS_PER_OPEN_CALL = 100;

  /** The most attempts of a call to one server in the first {@link #FLOOD_TICKS} of the call. */
  private static final int MAX_ATTEMPTS = 25;

  private static final int FLOOD_TICKS = 100;

  /** The most sessions for the calls without an idempotency key in a calm run. */
  private static final int MAX_SESSIONS = 40;

  private final IngressPlan plan;
  private final IngressGroup group;
  private final List<IngressCall> open = new ArrayList<>();
  private final Map<String, Operation> operations = new HashMap<>();
  private final Set<String> keysOfCallers = new HashSet<>();
  private final Set<Integer> sessions = new HashSet<>();
  private int calls;

  /** The first broken rule of speed, which does not end the run; or null. */
  @Nullable BrokenRule slow;

  /** The call that has ended the run by missing its timeout; or null. */
  @Nullable IngressCall overdue;

  /** The report that the {@link #overdue} call has got its outcome after all; or null. */
  @Nullable BrokenRule late;

  IngressReferee(IngressPlan plan, IngressGroup group) {
    this.plan = plan;
    this.group = group;
  }

  boolean hasOpenCalls() {
    return !open.isEmpty();
  }

  IngressCall arrives(Call call, NewCall step, int now) {
    Operation operation = new Operation(group.history(call.key()).size() - 1);
    if (!call.idempotencyKey().isEmpty()) {
      Operation first = operations.putIfAbsent(call.idempotencyKey(), operation);
      operation = first == null ? operation : first;
    }
    IngressCall arrived = new IngressCall(call, step, operation, calls++, now, plan.servers());
    operation.calls.add(arrived);
    keysOfCallers.add(call.key());
    arrived.demanded = plan.isCalm() ? demandOn(arrived) : null;
    open.add(arrived);
    return arrived;
  }

  private @Nullable Outcome demandOn(IngressCall call) {
    if (group.refusesEverywhere()) {
      // An ingress may say "unknown" because another node can have had the same idempotency key.
      return call.hasIdempotencyKey() ? null : Outcome.NOT_DONE;
    }
    int ticks = TICKS_PER_OPEN_CALL;
    for (IngressCall earlier : open) {
      if (earlier.step.node() == call.step.node()) {
        if (earlier.demanded != Outcome.DONE) {
          return null;
        }
        ticks += TICKS_PER_OPEN_CALL;
      }
    }
    boolean isPatient = call.call.timeout() >= Math.max(PATIENT_TIMEOUT, ticks);
    return group.isHealthy() && isPatient ? Outcome.DONE : null;
  }

  /** Frees the open calls of all demands, because the group has changed or a message has failed. */
  void disturb() {
    open.forEach(call -> call.demanded = null);
  }

  void restarts(int node) {
    for (IngressCall call : List.copyOf(open)) {
      if (call.step.node() == node) {
        call.outcome = Outcome.UNKNOWN;
        open.remove(call);
      }
    }
  }

  void sends(IngressCall call, Attempt attempt, int now) {
    call.unanswered++;
    int attempts = ++call.attempts[attempt.server()];
    if (!plan.isCalm() || slow != null) {
      return;
    }
    // An ingress may follow a hint at once, and wrong hints then keep it busy.
    Hints hints = group.state().hints();
    boolean isMisled = hints == Hints.STALE || hints == Hints.CIRCLE;
    int age = now - call.arrivalTick;
    if (attempts > MAX_ATTEMPTS && age < FLOOD_TICKS && !isMisled) {
      slow =
          Rule.FEW_ATTEMPTS.broken(
              "%s has sent %s attempts of %s to %s in %s ticks. The limit is %s in %s ticks.",
              call.ingress(),
              attempts,
              call.name(),
              Words.server(attempt.server()),
              age,
              MAX_ATTEMPTS,
              FLOOD_TICKS);
    } else if (!call.hasIdempotencyKey()
        && call.demanded == Outcome.DONE
        && sessions.add(attempt.request().client())
        && sessions.size() > MAX_SESSIONS) {
      slow =
          Rule.FEW_SESSIONS.broken(
              "%s calls have used %s sessions, and the store keeps them all. The limit is %s.",
              calls, sessions.size(), MAX_SESSIONS);
    }
  }

  /**
   * Judges a request that the store has executed.
   *
   * @param call the call that the attempt names, or null if the ingress has had no such call
   */
  void takesEffect(@Nullable IngressCall call, Request request, String answer) {
    if (request.method().equals("GET")) {
      return;
    }
    if (call == null || !call.matches(request)) {
      if (keysOfCallers.contains(request.key())) {
        throw Rule.AT_MOST_ONCE.broken(
            "The store executes %s, but the call with the id in this attempt has not asked for that write.",
            IngressStory.command(request));
      }
      return;
    }
    Operation operation = call.operation;
    Request first = operation.executed;
    if (first != null) {
      throw Rule.AT_MOST_ONCE.broken(
          "%s has taken effect twice, as %s and as %s. %s",
          operation.calls.size() == 1
              ? "The write of " + call.name()
              : "The write with the idempotency key " + call.call.idempotencyKey(),
          IngressStory.id(first),
          IngressStory.id(request),
          readers(request, answer));
    }
    operation.executed = request;
    operation.answer = answer;
    checkNotDone(call);
  }

  private static String readers(Request request, String value) {
    return request.method().equals("PUT")
        ? "The second PUT undoes any write in between."
        : "A reader of " + request.key() + " gets \"" + value + "\".";
  }

  void reports(IngressCall call, Outcome outcome, String value, int now) {
    if (call.outcome != null) {
      throw Rule.ONE_OUTCOME.broken(
          "The caller of %s gets a second outcome: \"%s\" after \"%s\".",
          call.name(), outcome.words, call.outcome.words);
    }
    if (call.equals(overdue)) {
      late =
          Rule.ONE_OUTCOME.broken(
              "The caller of %s gets its outcome too late, in tick %s after the call. Its timeout is %s ticks, so tick %s is the last chance.",
              call.name(), now - call.arrivalTick, call.call.timeout(), call.call.timeout());
    }
    call.outcome = outcome;
    open.remove(call);
    if (outcome == Outcome.DONE) {
      checkDone(call, value);
      return;
    }
    checkNotDone(call);
    if (call.demanded == Outcome.DONE) {
      throw Rule.HEALTHY_IS_DONE.broken(
          "The caller of %s gets \"%s\", although %s has led all the time and was reachable.",
          call.name(), outcome.words, Words.server(group.state().leader()));
    }
    boolean hasNoTimeForReply = call.unanswered > 0 && call.ticksLeft(now) <= ROUND_TRIP;
    if (call.demanded == Outcome.NOT_DONE && outcome == Outcome.UNKNOWN && !hasNoTimeForReply) {
      throw Rule.REFUSED_IS_NOT_DONE.broken(
          "The caller of %s gets \"unknown\", although %s.",
          call.name(),
          call.unanswered == 0
              ? "no attempt is left that could take effect"
              : "there is time to wait for the refusal of each attempt");
    }
  }

  private void checkDone(IngressCall call, String value) {
    Operation operation = call.operation;
    if (call.isRead()) {
      List<String> history = group.history(call.call.key());
      if (!history.subList(operation.firstVersion, history.size()).contains(value)) {
        throw Rule.DONE_IS_TRUE.broken(
            "The caller of %s reads \"%s\", but %s has not had this value since the call began. Its value is \"%s\".",
            call.name(), value, call.call.key(), history.get(history.size() - 1));
      }
    } else if (operation.executed == null) {
      throw Rule.DONE_IS_TRUE.broken(
          "The caller of %s gets \"done\", but the store has not executed this call.", call.name());
    } else if (!operation.answer.equals(value)) {
      throw Rule.DONE_IS_TRUE.broken(
          "The caller of %s gets the answer \"%s\", but the store's answer to this call is \"%s\".",
          call.name(), value, operation.answer);
    }
  }

  /** Fails if an operation has taken effect, although each of its callers has read "not done". */
  private static void checkNotDone(IngressCall call) {
    Operation operation = call.operation;
    if (operation.executed != null
        && operation.calls.stream().allMatch(each -> each.outcome == Outcome.NOT_DONE)) {
      throw Rule.NOT_DONE_IS_TRUE.broken(
          "The caller of %s has got \"not done\", but the call has taken effect as %s: it has made %s \"%s\".",
          call.name(), IngressStory.id(operation.executed), call.call.key(), operation.answer);
    }
  }

  void tickEnds(int now) {
    for (IngressCall call : open) {
      if (call.ticksLeft(now) <= 0) {
        overdue = call;
        throw Rule.ONE_OUTCOME.broken(
            "The caller of %s has waited for its timeout of %s ticks, and has no outcome.",
            call.name(), call.call.timeout());
      }
    }
  }
}
