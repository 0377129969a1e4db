package io.raftlessons.emptypage.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;

/** Counts the results of the walks of one stage, and computes their {@link Credit}. */
final class CreditTally {
  /** The number of passed walks that must exercise a group of rules before it earns points. */
  private static final int MIN_WALKS = 3;

  /**
   * The limit on the calls to the student's code in all failed walks together. A passed stage makes
   * about twice as many calls. A stalled walk takes far longer than one that passes, and the page
   * has 10 s for a stage.
   */
  private static final int MAX_FAILED_CALLS = 600_000;

  /** The number of calls that take about as long as the detection of an endless loop. */
  private static final int CALLS_PER_ENDLESS_LOOP = 100_000;

  /** The walks for a solution that fails even without faults, such as one that is just begun. */
  private static final int WALKS_WITHOUT_WORK = 50;

  private static final int[] VOTERS = {3, 4, 5};

  private final Implementation implementation;
  private final Goal goal;
  private final Set<Rule> broken = new TreeSet<>();

  /** The groups of rules of this stage, each with the passed walks that have exercised it. */
  private final List<Exercised> groups = new ArrayList<>();

  private int walks;
  private int failures;
  private int failedCalls;

  private static final class Exercised {
    final RuleGroup rules;
    int walks;

    Exercised(RuleGroup rules) {
      this.rules = rules;
    }
  }

  CreditTally(Implementation implementation, Goal goal) {
    this.implementation = implementation;
    this.goal = goal;
    for (RuleGroup rules : RuleGroup.values()) {
      if (rules.stage.compareTo(goal) <= 0) {
        groups.add(new Exercised(rules));
      }
    }
  }

  void add(Group walk) {
    walks++;
    if (hasFailed(walk)) {
      broken.add(walk.broken().orElseThrow().rule());
      failures++;
      failedCalls += walk.breaks(Rule.CALLS_RETURN) ? CALLS_PER_ENDLESS_LOOP : walk.referee.calls;
      return;
    }
    for (Exercised group : groups) {
      if (group.walks < MIN_WALKS && group.rules.isExercisedBy(walk)) {
        group.walks++;
      }
    }
  }

  /**
   * Plays the runs without faults and the remaining walks, and returns the credit.
   *
   * @param progress receives before each walk how many are done
   */
  Credit finish(IntConsumer progress) {
    int worked = 0;
    for (int voters : VOTERS) {
      Group group = new Group(implementation, goal, voters + goal.spareServers(), false, null);
      worked += hasFailed(group.run(this::workWithoutFaults)) ? 0 : 1;
    }
    int wanted = worked == 0 ? WALKS_WITHOUT_WORK : goal.walks();
    while (walks < wanted && failures < goal.walks() / 4 && failedCalls < MAX_FAILED_CALLS) {
      progress.accept(walks);
      add(RandomWalk.play(implementation, goal, walks, true));
    }
    int sum = 0;
    List<String> names = new ArrayList<>();
    for (Exercised group : groups) {
      int count = broken.stream().filter(rule -> RuleGroup.of(rule) == group.rules).toList().size();
      sum += group.walks < MIN_WALKS ? 0 : Math.max(0, 100 - 50 * count);
      if (count > 0) {
        names.add(group.rules.name().toLowerCase(Locale.ROOT));
      }
    }
    boolean isSafe =
        walks == goal.walks() && broken.stream().allMatch(rule -> rule.kind() != Rule.Kind.SAFETY);
    return new Credit(
        100 * worked / VOTERS.length,
        100 * (walks - failures) / walks,
        sum / groups.size(),
        names,
        isSafe);
  }

  /** Requires the work that the stage introduces, while all servers run and are connected. */
  private void workWithoutFaults(Group group) {
    group.play(new Move(0, Move.Kind.CALM, 0, null));
    if (goal == Goal.MEMBERS) {
      group.play(new Move(1, Move.Kind.AWAIT_CHANGE, 0, new Move.Member(group.referee.size() - 1)));
    } else if (goal == Goal.SNAPSHOTS) {
      group.play(new Move(1, Move.Kind.AWAIT_SNAPSHOTS, 0, null));
    } else if (goal == Goal.STORE) {
      // A store that answers "" to every request would pass reads alone.
      Clients clients = group.referee.clients();
      RepeatedCalls calls =
          new RepeatedCalls(group.referee, group, new Rounds(group.referee, group, 0));
      calls.request(clients.next(0, "PUT", "a", "v1"));
      calls.request(clients.next(0, "GET", "a", ""));
    }
  }

  private static boolean hasFailed(Group walk) {
    return walk.broken().filter(broken -> !broken.rule().onlyCostsTime()).isPresent();
  }
}
