package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.check.Trials.Trial;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Grades a stage of {@link Trials}: plays them in their order, and counts the partial credit. */
final class TrialGrader implements StageGrader {
  /** The number of failed runs among which the shortest story is chosen. */
  private static final int CANDIDATES = 4;

  private static final int REPEATED_RUNS = 10;

  /** The percentage of the credit for the rules that each broken rule costs. */
  private static final int COST_OF_A_RULE = 25;

  private final Goal goal;
  private final Trials trials;
  private final long firstNumber;

  /** The first runs that have broken the rule of the first failure. */
  private final List<Trial> candidates = new ArrayList<>();

  private final Set<Rule> broken = new TreeSet<>();

  /** The first run whose mistake only costs time; null if there is none. */
  private @Nullable Trial slow;

  private int runs;
  private int failures;
  private int failuresWithoutFaults;
  private int failedCalls;
  private boolean isRepeatable = true;

  TrialGrader(Trials trials, Goal goal, long firstNumber) {
    this.goal = goal;
    this.firstNumber = firstNumber;
    this.trials = trials;
  }

  @Override
  public int nextWalk() {
    return runs;
  }

  @Override
  public boolean step() {
    if (runs == goal.walks()
        || !isRepeatable
        || failures >= goal.walks() / 4
        || failedCalls >= CreditTally.MAX_FAILED_CALLS) {
      return false;
    }
    long number = firstNumber + runs;
    Trial trial = trials.play(number);
    if (runs++ < REPEATED_RUNS) {
      isRepeatable = trial.digest() == trials.play(number).digest();
    }
    trial.broken().ifPresent(rule -> count(number, trial, rule));
    return true;
  }

  private void count(long number, Trial trial, Rule rule) {
    if (rule.onlyCostsTime()) {
      slow = slow == null ? trial : slow;
      return;
    }
    broken.add(rule);
    failures++;
    failuresWithoutFaults += number < trials.withoutFaults() ? 1 : 0;
    failedCalls += rule == Rule.CALLS_RETURN ? CreditTally.CALLS_PER_ENDLESS_LOOP : trial.calls();
    if (candidates.isEmpty()
        || (candidates.size() < CANDIDATES && candidates.get(0).broken().equals(trial.broken()))) {
      candidates.add(trial);
    }
  }

  @Override
  public Verdict finish(IntConsumer progress) {
    do {
      progress.accept(runs);
    } while (step());
    return verdict(true);
  }

  /** Returns the story that {@link #finish} would tell, but plays no runs for partial credit. */
  Verdict findStory(IntConsumer progress) {
    do {
      progress.accept(runs);
    } while (step() && (runs < REPEATED_RUNS || candidates.size() < CANDIDATES));
    return verdict(false);
  }

  private Verdict verdict(boolean hasCredit) {
    if (!isRepeatable) {
      return new Verdict(goal, Optional.of(Story.notRepeatable(goal)));
    }
    if (candidates.isEmpty()) {
      return new Verdict(goal, Optional.ofNullable(slow).map(Trial::story));
    }
    Optional<Story> shortest =
        candidates.stream()
            .map(Trial::story)
            .min(Comparator.comparingInt(story -> story.moves().size()));
    return hasCredit ? new Verdict(goal, shortest, credit()) : new Verdict(goal, shortest);
  }

  private Credit credit() {
    int calm = Math.min(runs, trials.withoutFaults());
    int work = 100 * (calm - failuresWithoutFaults) / calm;
    int faulty = runs - calm;
    int passed = faulty - (failures - failuresWithoutFaults);
    // A class that does nothing breaks few rules, so the rules count only as far as it works.
    int rules = work * Math.max(0, 100 - COST_OF_A_RULE * broken.size()) / 100;
    List<String> subjects =
        broken.stream()
            .map(rule -> RuleGroup.of(rule).name().toLowerCase(Locale.ROOT))
            .distinct()
            .toList();
    boolean isSafe =
        runs == goal.walks() && broken.stream().allMatch(rule -> rule.kind() != Rule.Kind.SAFETY);
    return new Credit(work, faulty == 0 ? 0 : 100 * passed / faulty, rules, subjects, isSafe);
  }
}
