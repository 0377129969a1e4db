package io.raftlessons.emptypage.why;

import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.HarmSearch;
import io.raftlessons.emptypage.check.HarmStory;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.cost.Cost;
import io.raftlessons.emptypage.cost.CostTable;
import io.raftlessons.emptypage.cost.Costs;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the variants of marks. Each call loads its own classes, so threads may share an instance.
 */
public final class Experiments {
  /** The figures of a row of the table of costs, with the marked line and without it. */
  public record Figures(Cost cost, String with, String without) {}

  private final Map<String, byte[]> classes;
  private final StoredHarms harms;

  /** The stories found so far. Several marks can share a variant. */
  private final Map<Variant, Story> stories = new ConcurrentHashMap<>();

  private Experiments(Map<String, byte[]> classes) throws IOException {
    harms = new StoredHarms();
    this.classes = classes;
  }

  /** Compiles the variants of some marks in one run of the compiler. */
  public static Experiments compile(Collection<Mark> marks) throws IOException {
    List<Variant> variants =
        marks.stream().flatMap(mark -> mark.variant().stream()).distinct().toList();
    return new Experiments(variants.isEmpty() ? Map.of() : Variant.compile(variants));
  }

  /**
   * Removes the places of a stack trace from a story, because a variant is compiled as one line.
   */
  public static String withoutLineNumbers(String story) {
    return story.replaceAll(" \\(\\w+\\.java:1\\)", "");
  }

  /** Returns the changed solution of a mark that has a variant. */
  public Implementation implementation(Mark mark) {
    return mark.variant().orElseThrow().load(classes);
  }

  /** Returns the stage that tells the story of a rule. */
  public Goal goal(Mark rule) {
    return Goal.values()[rule.variant().orElseThrow().failedStage() - 1];
  }

  /**
   * Returns whether the {@link #story} of a rule already shows the damage that a user would notice,
   * as it does for the ingress and the archive. The caller then needs no separate {@link #harm}.
   */
  public boolean storyEndsInHarm(Mark rule) {
    return !goal(rule).hasRaft();
  }

  /** Plays the stored moves that lead from a rule's mistake to a harm; empty if none are known. */
  public Optional<HarmStory> harm(Mark rule) {
    return harms
        .recording(rule)
        .flatMap(moves -> HarmSearch.replay(implementation(rule), goal(rule), moves));
  }

  /** Returns the text for a rule without a {@link #harm}: its cost, or why the rule is kept. */
  public String withoutHarm(Mark rule) {
    return ("The search has found no harm for this change. "
            + harms
                .cost(rule)
                .map(cost -> "The change has a measured cost. " + cost)
                .or(() -> harms.reason(rule))
                .orElse(""))
        .strip();
  }

  /**
   * Searches for the story of a rule's mistake. The seeds are fixed, so each call finds the same
   * story.
   */
  public Story story(Mark rule) {
    Variant variant = rule.variant().orElseThrow();
    // The search runs outside the map, so that it blocks no other thread.
    Story story = stories.get(variant);
    if (story == null) {
      story = search(rule);
      stories.put(variant, story);
    }
    return story;
  }

  private Story search(Mark rule) {
    Goal goal = goal(rule);
    Verdict verdict =
        goal.hasRaft()
            ? Checker.check(implementation(rule), goal)
            : Checker.check(implementation(rule), TrialCheckers.of(goal));
    return verdict
        .story()
        .orElseThrow(() -> new IllegalStateException("the variant " + rule.id() + " has no story"));
  }

  /** Measures the row of a line that saves time. */
  public Figures figures(Mark speed) {
    Goal last = Collections.max(speed.variant().orElseThrow().lesson().goals());
    return new CostTable(Costs.measure(implementation(speed), last))
        .rows().stream()
            .filter(row -> row.cost() == speed.cost().orElseThrow())
            .map(row -> new Figures(row.cost(), row.plain(), row.yours()))
            .findAny()
            .orElseThrow();
  }
}
