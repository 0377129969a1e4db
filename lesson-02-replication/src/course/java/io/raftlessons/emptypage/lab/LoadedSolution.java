package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.HarmSearch;
import io.raftlessons.emptypage.check.HarmStory;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import io.raftlessons.emptypage.cost.Costs;
import io.raftlessons.emptypage.steps.StepCheck;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A solution that runs in this JVM, with a {@link BlockingLimit}. */
final class LoadedSolution implements Grading.Solution {
  private final RaftClass type;
  private final Implementation implementation;
  private final ObjIntConsumer<Goal> progress;
  private volatile boolean printed;
  private final HiddenPrints prints = new HiddenPrints(() -> printed = true);

  /** Reports the newest progress. The waiting thread runs it, because one walk can take long. */
  private volatile Runnable report = () -> {};

  /**
   * Loads a solution.
   *
   * @param progress receives how many walks of a stage are done, several times a second
   * @throws UsageException if the class or its constructor is missing
   */
  LoadedSolution(RaftClass type, ObjIntConsumer<Goal> progress) {
    this.progress = progress;
    this.type = type;
    implementation = type.implementation();
  }

  @Override
  public Map<String, String> staticFields() throws InterruptedException {
    return withHiddenPrints(
        type::staticFields,
        place -> {
          throw new UsageException(
              "the initializer of a static field blocks"
                  + place
                  + ". Do not sleep, wait or read input");
        });
  }

  @Override
  public Verdict check(Goal goal) throws InterruptedException {
    return verdict(goal, () -> Checker.grade(implementation, goal, walks -> reach(goal, walks)));
  }

  /** Checks the solution with the seeds from {@code firstSeed} on, without partial credit. */
  Verdict check(Goal goal, long firstSeed) throws InterruptedException {
    return verdict(
        goal, () -> Checker.check(implementation, goal, firstSeed, walks -> reach(goal, walks)));
  }

  /** Returns no steps if the solution blocks, because the stage's story names that line. */
  @Override
  public List<StepResult> checkSteps(Verdict verdict) throws InterruptedException {
    PrintedLines kept = new PrintedLines();
    return withHiddenPrints(
        kept, () -> StepCheck.runAll(implementation, verdict, kept::take), place -> List.of());
  }

  /** Checks one step without its stage. */
  StepResult checkStep(StepCheck check) throws InterruptedException {
    PrintedLines kept = new PrintedLines();
    return withHiddenPrints(
        kept,
        () -> check.run(implementation, kept::take),
        place ->
            new StepResult(
                check.step(),
                StepResult.State.NEXT,
                List.of("Your code blocks" + place + ". Do not sleep, wait or read input.")));
  }

  Implementation implementation() {
    return implementation;
  }

  /** Returns the result of a search that runs the solution; empty if the solution blocks. */
  <T> Optional<T> find(Function<Implementation, Optional<T>> search) throws InterruptedException {
    return withHiddenPrints(() -> search.apply(implementation), place -> Optional.empty());
  }

  private void reach(Goal goal, int walks) {
    report = () -> progress.accept(goal, walks);
  }

  private Verdict verdict(Goal goal, Supplier<Verdict> check) throws InterruptedException {
    return withHiddenPrints(
        check, place -> new Verdict(goal, Optional.of(Story.ofBlockedCall(goal, place))));
  }

  /** Searches for a harm until the time is up. */
  Optional<HarmStory> searchHarm(Goal goal, BooleanSupplier timeIsUp) throws InterruptedException {
    return withHiddenPrints(
        () -> HarmSearch.search(implementation, goal, timeIsUp),
        place -> {
          throw new UsageException(
              "your code blocks" + place + ". Do not sleep, wait or read input");
        });
  }

  @Override
  public Costs measure(Goal passed) throws InterruptedException {
    return withHiddenPrints(() -> Costs.measure(implementation, passed), place -> Costs.NONE);
  }

  private <T> T withHiddenPrints(Supplier<T> task, Function<String, T> ifBlocked)
      throws InterruptedException {
    return withHiddenPrints(null, task, ifBlocked);
  }

  private <T> T withHiddenPrints(
      @Nullable PrintedLines kept, Supplier<T> task, Function<String, T> ifBlocked)
      throws InterruptedException {
    prints.hide(kept);
    try {
      return BlockingLimit.run(task, ifBlocked, () -> report.run());
    } finally {
      prints.restore();
    }
  }

  @Override
  public boolean hasPrinted() {
    return printed;
  }
}
