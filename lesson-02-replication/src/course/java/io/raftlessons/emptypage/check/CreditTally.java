package io.raftlessons.emptypage.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Counts the results of the walks of one stage, and computes their {@link Credit}. */
final class CreditTally {
  /** The number of passed walks that must exercise a group of rules before it earns points. */
  private static final int MIN_WALKS = 3;

  /**
   * The limit on the calls to the student's code in all failed walks together. A passed stage makes
   * about twice as many calls. A stalled walk takes far longer than one that passes, and the page
   * has 10 s for a stage.
   */
  static final int MAX_FAILED_CALLS = 600_000;

  /** The number of calls that take about as long as the detection of an endless loop. */
  static final int CALLS_PER_ENDLESS_LOOP = 100_000;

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

  /** The number of runs without faults that pass; -1 until they are played. */
  private int worked = -1;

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
      if (rules.appliesIn(goal)) {
        groups.add(new Exercised(rules));
      }
    }
  }

  int walks() {
    return walks;
  }

  void add(WalkResult walk) {
    walks++;
    Rule rule = walk.broken();
    if (rule != null && !rule.onlyCostsTime()) {
      broken.add(rule);
      failures++;
      failedCalls += rule == Rule.CALLS_RETURN ? CALLS_PER_ENDLESS_LOOP : walk.calls();
    }
    for (Exercised group : groups) {
      group.walks += (walk.exercised() & group.rules.bit()) == 0 ? 0 : 1;
    }
  }

  /** Returns whether the credit of a failed stage needs another walk. */
  boolean wantsWalk() {
    int wanted = worked() == 0 ? WALKS_WITHOUT_WORK : goal.walks();
    return walks < wanted && failures < goal.walks() / 4 && failedCalls < MAX_FAILED_CALLS;
  }

  Credit credit() {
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
        100 * worked() / VOTERS.length,
        100 * (walks - failures) / walks,
        sum / groups.size(),
        names,
        isSafe);
  }

  private int worked() {
    if (worked < 0) {
      worked = 0;
      for (int voters : VOTERS) {
        Group group = new Group(implementation, goal, voters + goal.spareServers(), false, null);
        worked += group.run(this::workWithoutFaults).hasFailed() ? 0 : 1;
      }
    }
    return worked;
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
}
