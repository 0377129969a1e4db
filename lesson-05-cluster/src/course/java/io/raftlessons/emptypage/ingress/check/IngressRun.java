package io.raftlessons.emptypage.ingress.check;

import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.check.IngressCall.Outcome;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Change;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Fate;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Fault;
import io.raftlessons.emptypage.ingress.check.IngressPlan.NewCall;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Restart;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Step;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Wait;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plays one plan: lets time pass, and carries the messages between the ingresses and the group. */
final class IngressRun {
  /**
   * An attempt on its way.
   *
   * @param call null if the attempt serves no call of its ingress
   * @param fate null if the attempt and its reply have no fault
   * @param delay the ticks that the fault adds
   */
  record Message(
      IngressNode sender,
      @Nullable IngressCall call,
      Attempt attempt,
      @Nullable Fate fate,
      int delay) {}

  private final Implementation implementation;
  private final IngressPlan plan;
  private final IngressGroup group;
  private final IngressReferee referee;
  private final @Nullable IngressStory story;

  /** The running ingresses. A node starts with its first call, so that idle nodes cost nothing. */
  private final @Nullable IngressNode[] nodes;

  private final Map<Integer, List<Runnable>> deliveriesByTick = new HashMap<>();
  private final List<Fault> waitingFaults = new ArrayList<>();
  private final Map<String, Integer> clientsByKey = new HashMap<>();
  private final Map<Integer, String> valuesByContent = new HashMap<>();
  private int clients;
  private int now;

  /** The tick by which each message that a fault has delayed has arrived. */
  private int lastLateTick;

  private int calls;
  private int digest;
  private @Nullable BrokenRule broken;

  /** Plays a plan to its end or to the first broken rule, and tells it to a story if given one. */
  IngressRun(Implementation implementation, IngressPlan plan, @Nullable IngressStory story) {
    this.implementation = implementation;
    this.plan = plan;
    this.story = story;
    group = new IngressGroup(plan.servers());
    referee = new IngressReferee(plan, group);
    nodes = new IngressNode[plan.servers()];
    try {
      plan.steps().forEach(this::play);
      while (referee.hasOpenCalls() || now < lastLateTick) {
        tick();
      }
    } catch (BrokenRule e) {
      broken = e;
    }
    if (story != null && referee.overdue != null) {
      awaitLateOutcome(referee.overdue);
    }
    if (broken == null || (broken.rule().onlyCostsTime() && referee.slow != null)) {
      broken = referee.slow;
    }
  }

  IngressPlan plan() {
    return plan;
  }

  Optional<BrokenRule> broken() {
    return Optional.ofNullable(broken);
  }

  int calls() {
    return calls;
  }

  int digest() {
    return digest;
  }

  private void play(Step step) {
    if (step instanceof NewCall call) {
      call(call);
    } else if (step instanceof Change change) {
      tell(story -> story.changes(change));
      group.change(change, now);
      referee.disturb();
    } else if (step instanceof Fault fault) {
      waitingFaults.add(fault);
    } else if (step instanceof Restart restart) {
      tell(story -> story.restarts(restart.node()));
      nodes[restart.node()] = null;
      referee.restarts(restart.node());
    } else if (step instanceof Wait wait) {
      for (int i = 0; i < wait.ticks(); i++) {
        tick();
      }
    } else {
      while (referee.hasOpenCalls()) {
        tick();
      }
    }
  }

  private void call(NewCall step) {
    IngressNode running = nodes[step.node()];
    IngressNode node =
        running == null
            ? new IngressNode(implementation, step.node(), plan.servers(), this)
            : running;
    String value = step.method().equals("GET") ? "" : valueOf(step.content());
    int id = node.calls.size() + 1;
    Call call =
        new Call(id, step.idempotencyKey(), step.method(), step.key(), value, step.timeout());
    IngressCall arrived = referee.arrives(call, step, now);
    tell(story -> story.arrives(arrived));
    if (running == null) {
      nodes[step.node()] = node;
      node.start(implementation.ingress().orElseThrow());
    }
    node.calls.add(arrived);
    node.call(ingress -> ingress.call(call));
  }

  /** Numbers the values in the order of their first use, so that a shrunk story has no gaps. */
  private String valueOf(int content) {
    valuesByContent.putIfAbsent(content, "v" + (valuesByContent.size() + 1));
    return Objects.requireNonNull(valuesByContent.get(content));
  }

  private void tick() {
    now++;
    for (IngressNode node : nodes) {
      if (node != null) {
        node.call(Ingress::tick);
      }
    }
    // A delivery can add a reply to the list of this tick.
    List<Runnable> due = deliveriesByTick.getOrDefault(now, List.of());
    for (int i = 0; i < due.size(); i++) {
      due.get(i).run();
    }
    deliveriesByTick.remove(now);
    referee.tickEnds(now);
  }

  /** Lets a few more ticks pass, so that a story tells a late outcome from a missing one. */
  private void awaitLateOutcome(IngressCall overdue) {
    IngressNode node = Objects.requireNonNull(nodes[overdue.step.node()]);
    try {
      while (overdue.outcome == null && overdue.ticksLeft(now) > -2 * Ingress.ROUND_TRIP) {
        now++;
        node.call(Ingress::tick);
      }
    } catch (BrokenRule later) {
      // A story tells only the first broken rule, which is the missed timeout.
    }
    broken = referee.late == null ? broken : referee.late;
  }

  private void after(int ticks, Runnable delivery) {
    deliveriesByTick.computeIfAbsent(now + ticks, unused -> new ArrayList<>()).add(delivery);
  }

  void send(IngressNode sender, @Nullable IngressCall call, Attempt attempt) {
    Request request = attempt.request();
    record(31 * (31 * attempt.server() + request.client()) + request.number());
    Fault fault = takeFault(attempt.server());
    Message message =
        fault == null
            ? new Message(sender, call, attempt, null, 0)
            : new Message(sender, call, attempt, fault.fate(), fault.ticks());
    if (call != null) {
      referee.sends(call, attempt, now);
    }
    int ticks = call == null ? 1 : call.step.ticksThere();
    if (message.fate() == Fate.LOST) {
      tell(story -> story.isLost(message));
    } else if (message.fate() == Fate.LATE) {
      tell(story -> story.isDelayed(message));
      after(ticks + message.delay(), () -> arrive(message));
    } else {
      if (ticks > 1) {
        tell(story -> story.isSlow(message, ticks));
      }
      after(ticks, () -> arrive(message));
    }
  }

  private @Nullable Fault takeFault(int server) {
    for (int i = 0; i < waitingFaults.size(); i++) {
      Fault fault = waitingFaults.get(i);
      if (!fault.awaitsLeader() || server == group.state().leader()) {
        referee.disturb();
        lastLateTick = Math.max(lastLateTick, now + fault.ticks() + Ingress.ROUND_TRIP);
        return waitingFaults.remove(i);
      }
    }
    return null;
  }

  private void arrive(Message message) {
    Attempt attempt = message.attempt();
    message.sender().checkFlood(attempt);
    if (group.isDead(attempt.server())) {
      tell(story -> story.reachesDeadServer(message));
    } else if (attempt.server() != group.state().leader()) {
      int hint = group.hintOf(attempt.server(), now);
      tell(story -> story.isRefused(message, hint));
      reply(message, "refusal", ingress -> ingress.refused(attempt, hint));
    } else if (message.fate() == Fate.COMMITTED_LATE) {
      tell(story -> story.isAccepted(message));
      after(message.delay(), () -> apply(message));
    } else {
      apply(message);
    }
  }

  private void apply(Message message) {
    Attempt attempt = message.attempt();
    Request request = attempt.request();
    int lastNumber = group.lastNumber(request.client());
    String answer = group.apply(request);
    boolean isAnswerLost = group.state().losesAnswers() || group.isDead(attempt.server());
    tell(story -> story.isApplied(message, lastNumber, answer, isAnswerLost));
    if (answer != null && request.number() > lastNumber) {
      referee.takesEffect(message.call(), request, answer);
    }
    if (answer != null && !isAnswerLost) {
      reply(message, "answer", ingress -> ingress.answered(attempt, answer));
    }
  }

  private void reply(Message message, String noun, Consumer<Ingress> handler) {
    if (message.fate() == Fate.REPLY_LOST) {
      return;
    }
    IngressCall call = message.call();
    int ticks =
        (call == null ? 0 : call.step.ticksBack())
            + (message.fate() == Fate.REPLY_LATE ? message.delay() : 0);
    after(
        ticks,
        () -> {
          if (nodes[message.sender().id] == message.sender()) {
            if (message.fate() == Fate.REPLY_LATE) {
              tell(story -> story.lateReplyArrives(message, noun));
            }
            if (call != null) {
              call.unanswered--;
            }
            message.sender().call(handler);
          }
        });
  }

  void report(IngressCall call, Outcome outcome, String value) {
    record(31 * call.call.id() + outcome.words.length());
    tell(story -> story.reports(call, outcome, value));
    referee.reports(call, outcome, value, now);
  }

  int newClient() {
    return ++clients;
  }

  int clientOf(String idempotencyKey) {
    return clientsByKey.computeIfAbsent(idempotencyKey, unused -> newClient());
  }

  void countCall() {
    calls++;
  }

  private void record(int effect) {
    digest = 31 * (31 * digest + now) + effect;
  }

  /** Adds an event to the story. A story ends where a rule of speed is broken. */
  private void tell(Consumer<IngressStory> event) {
    if (story != null
        && broken == null
        && (referee.slow == null || !story.rule().onlyCostsTime())) {
      story.setTick(now);
      event.accept(story);
    }
  }
}
