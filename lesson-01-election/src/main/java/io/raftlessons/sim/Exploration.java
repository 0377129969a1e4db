package io.raftlessons.sim;

import io.raftlessons.election.Election;
import io.raftlessons.sim.ExploredGroup.Choice;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Tries every run that an election of a few servers can have within a {@link Scope}, and finds a
 * shortest run that breaks a rule. The simulator, in contrast, draws a small sample of longer runs.
 * The exploration and the simulator use the real cores. After each choice (which message arrives,
 * whose timer expires, which disk finishes a write, which server crashes) the rules of {@link
 * ElectionChecks} are checked.
 *
 * <p><b>Method.</b> See {@link StateSearch}.
 *
 * <p><b>The text of a state.</b> It must contain everything that can influence the future: {@code
 * describe()} of every core; the writes that are on each disk, in flight or waiting; the messages
 * in flight; the rest of the scope; and what the checks remember, because two leaders of one term
 * may lead at different times. {@code describe()} lacks two facts that matter, so the text adds
 * them: the round of the pre-vote, and whether a leader was heard within the minimum election
 * timeout. A test compares the successors of states that have the same text.
 *
 * <p><b>Time.</b> Each server has its own clock, which only a choice can advance. Timers are random
 * and clocks drift, so anything may happen before or after a timer expires. Therefore the expiry of
 * a timer is a choice. A core compares times in only two other places. First, a server refuses its
 * vote if it heard a leader recently; so each vote request can arrive early or late, and no other
 * moments need to be tried. Second, a leader steps down if it has not heard a quorum for a while;
 * here that happens when its timer expires. A leader sends its heartbeat once per term, because
 * repeated heartbeats are the same as copies of that message.
 *
 * <p><b>Left out without loss.</b> A lost message is the same as one that never arrives, and a
 * stopped server is the same as one that receives nothing. A crash between the end of a write and
 * its completion callback is the same as a write, then a crash, with the loss of the messages that
 * were sent in between. Messages that can no longer change anything are removed.
 *
 * <p>If a student's class has state that its {@code describe()} does not show, every violation
 * found is still real, but some runs within the scope may not be tried.
 */
final class Exploration {
  /**
   * The limits of an exploration.
   *
   * @param timeouts how many timers expire, for all servers together
   * @param crashes how many crashes happen
   * @param messages how many messages arrive
   * @param copies how many of these messages arrive a second time
   * @param preVote whether servers ask for pre-votes before they campaign
   */
  public record Scope(
      int servers, int timeouts, int crashes, int messages, int copies, boolean preVote) {
    /** No limit: all messages that the servers send may arrive. */
    public static final int ALL = Integer.MAX_VALUE;

    @Override
    public String toString() {
      String arrive = messages == ALL ? "all messages" : "messages " + messages;
      return String.format(
          Locale.ROOT,
          "servers %d, timeouts %d, crashes %d, %s, copies %d, %s pre-vote",
          servers,
          timeouts,
          crashes,
          arrive,
          copies,
          preVote ? "with" : "without");
    }
  }

  /**
   * The result of an exploration that found no violation.
   *
   * @param states how many different states exist
   * @param choices how many choices were tried, not counting repetitions
   * @param depth how many choices lead to the most distant state
   * @param nanos the real time that it took
   * @param reach for each event, in how many states it had already happened
   */
  public record Result(
      Scope scope, long states, long choices, int depth, long nanos, ReachCounters reach) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%s: %,d states, %,d choices, depth %d, %.1f s%n%s",
          scope,
          states,
          choices,
          depth,
          nanos / 1e9,
          reach);
    }
  }

  private final Scope scope;
  private final Election.Factory factory;

  /**
   * @param factory {@code ReferenceElection::new} or a student's class
   */
  public Exploration(Scope scope, Election.Factory factory) {
    this.scope = scope;
    this.factory = factory;
  }

  /**
   * Explores all runs within the scope.
   *
   * @param clock real time in nanoseconds, to measure the duration
   * @throws AssertionError if a rule is broken; the message shows a shortest run that breaks it
   */
  public Result run(LongSupplier clock) {
    long started = clock.getAsLong();
    StateSearch.Found found =
        new StateSearch<Choice>(() -> new ExploredGroup(scope, factory, null))
            .run(
                (choices, broken, states) ->
                    new AssertionError(report(choices, broken, states), broken));
    return new Result(
        scope,
        found.states(),
        found.choices(),
        found.depth(),
        clock.getAsLong() - started,
        found.reach());
  }

  private ExploredGroup replay(List<Choice> choices, Trace trace) {
    ExploredGroup group = new ExploredGroup(scope, factory, trace);
    choices.forEach(group::make);
    return group;
  }

  private String report(List<Choice> choices, Violation broken, int states) {
    Trace trace = new Trace(Integer.MAX_VALUE);
    try {
      replay(choices, trace);
    } catch (Violation again) {
      if (!again.rule().equals(broken.rule())) {
        throw again;
      }
    }
    return String.format(
        Locale.ROOT,
        "%s, after %d choices, %d states%n%s%n%s",
        scope,
        choices.size(),
        states,
        broken.getMessage(),
        SpaceTimeDiagram.drawSteps(ElectionScenario.ids(scope.servers()), trace.events()));
  }
}
