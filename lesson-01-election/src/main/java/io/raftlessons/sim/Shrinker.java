package io.raftlessons.sim;

import io.raftlessons.sim.Plan.Kind;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a failing run to a small one. This class repeats the seed and leaves out more and more:
 * first faults, then client operations, messages and delays. Events that the failure does not need
 * stay out. The reduction ends when nothing more can be left out or when its time is up.
 *
 * <p>A run counts only if it fails in the same way, because the smallest run of another failure
 * would explain nothing. The run also must not be longer than the best run so far, unless it is
 * short. The method resembles delta debugging (Zeller and Hildebrandt 2002), but works from the
 * front to the back: leaving out a message changes the messages after it and their numbers, but
 * never those before it.
 */
final class Shrinker {
  /** Real time in nanoseconds after which no further run is started. */
  static final long BUDGET = 5_000_000_000L;

  /** Runs with at most this number of events may become longer when something is left out. */
  private static final long SHORT = 500;

  private final Scenario scenario;
  private final long seed;
  private final String failure;
  private final LongSupplier clock;
  private final long deadline;
  private int runs;

  /** The largest plan so far with which the run still fails in the same way. */
  private Plan best = Plan.NOTHING;

  /** The world of the run with that plan, after the run. */
  private SimWorld world;

  private Shrinker(
      Scenario scenario, long seed, SimWorld whole, Throwable broken, LongSupplier clock) {
    this.scenario = scenario;
    this.seed = seed;
    this.world = whole;
    this.clock = clock;
    failure = failureOf(broken);
    deadline = clock.getAsLong() + BUDGET;
  }

  /**
   * The result of a reduction.
   *
   * @param plan the events to leave out
   * @param runs how many runs the reduction took
   * @param complete whether nothing more can be left out; false if the time was up
   */
  record Shrunk(Plan plan, int runs, boolean complete) {}

  /**
   * Reduces a failing run.
   *
   * @param whole the world of the complete run, after the run
   * @param broken the failure of the complete run
   * @param clock real time in nanoseconds
   */
  static Shrunk shrink(
      Scenario scenario, long seed, SimWorld whole, Throwable broken, LongSupplier clock) {
    return new Shrinker(scenario, seed, whole, broken, clock).shrink();
  }

  private Shrunk shrink() {
    Plan before;
    do {
      before = best;
      for (Kind kind : Kind.values()) {
        reduce(kind);
      }
    } while (!best.equals(before) && !late());
    return new Shrunk(best, runs, !late());
  }

  private boolean late() {
    return clock.getAsLong() >= deadline;
  }

  /**
   * Leaves out events of one kind, from the front to the back. Tries large groups first and halves
   * them after each failure, down to single events.
   */
  private void reduce(Kind kind) {
    int number = 1;
    int size = counted(kind);
    while (number <= counted(kind) && !late()) {
      if (best.has(kind, number) || (kind == Kind.DELAYS && best.has(Kind.MESSAGES, number))) {
        number++;
        continue;
      }
      int last = Math.min(counted(kind), number + size - 1);
      if (attempt(best.with(kind, number, last))) {
        number = last + 1;
        size = Math.min(2 * size, counted(kind)); // the run may grow without end
      } else if (last > number) {
        size = (last - number + 1) / 2;
      } else {
        number++;
        size = 2;
      }
    }
  }

  private boolean attempt(Plan plan) {
    runs++;
    Scenario.Run run = scenario.prepare(seed);
    run.world().follow(plan);
    run.world().noLongerThan(Math.max(SHORT, world.events()));
    Throwable broken = play(run);
    if (broken == null || !failureOf(broken).equals(failure)) {
      return false;
    }
    world = run.world();
    best = plan;
    for (Kind kind : Kind.values()) {
      best = best.upTo(kind, counted(kind)); // larger numbers no longer exist
    }
    return true;
  }

  private int counted(Kind kind) {
    return world.decisions().counted(kind);
  }

  /**
   * Executes a run. Returns its failure, or null. Catches every exception and error, because the
   * caller must report the seed.
   */
  static @Nullable Throwable play(Scenario.Run run) {
    try {
      run.play();
      return null;
    } catch (RuntimeException | Error broken) {
      return broken;
    }
  }

  /**
   * Returns the kind of a failure: the broken rule, and the class of the exception that caused it.
   */
  private static String failureOf(Throwable broken) {
    String rule = broken instanceof Violation violation ? violation.rule() : "";
    Throwable cause = broken instanceof Violation ? broken.getCause() : broken;
    return rule + " " + (cause == null ? "" : cause.getClass().getName());
  }
}
