package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import io.raftlessons.sim.Plan.Kind;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs many seeds of a scenario, within a budget of events. The first run that fails is reduced to
 * a small one (see {@link Plan}) and reported with a diagram and the command that repeats it.
 */
@Internal
public final class SimBatch {
  /**
   * The result of a batch without a failure.
   *
   * @param seeds how many runs there were
   * @param events how many events happened in all runs
   * @param nanos the real time that it took
   * @param nextSeed the first seed of the next batch
   */
  public record Result(long seeds, long events, long nanos, long nextSeed, ReachCounters reach) {
    /** Returns the number of events per second of real time. */
    public double speed() {
      return events * 1e9 / nanos;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%,d seeds, %,d events, %,.0f events/s, next seed %d%n%s",
          seeds,
          events,
          speed(),
          nextSeed,
          reach);
    }
  }

  /** Records a failed run for readers by running it again. */
  public interface Keeper {
    /** Records nothing. */
    Keeper NONE = failed -> "";

    /** Records the run. Returns whole lines for the failure report, or "". */
    String keep(Failed failed);
  }

  /**
   * A run that failed.
   *
   * @param repeat the command that repeats it
   * @param wholeEvents how many events it had before it was reduced; 0 if it was not reduced
   * @param events how many events it has after that
   */
  public record Failed(
      Scenario scenario, long seed, Plan plan, String repeat, long wholeEvents, long events) {}

  /** How many rows the diagram of a complete run has. */
  private static final int ROWS = 60;

  /** How many rows the diagram of a reduced run has. Such a run is short, and every row matters. */
  private static final int ROWS_OF_SHRUNK = 240;

  /** After this number of events the batch reports its progress. */
  private static final long PROGRESS_EVENTS = 20_000_000;

  private final Scenario scenario;
  private final String repeat;
  private final Consumer<String> out;
  private final Keeper keeper;

  /**
   * @param repeat the command that repeats one seed, with {@code %d} in place of the seed
   * @param out receives reports of progress, line by line
   */
  public SimBatch(Scenario scenario, String repeat, Consumer<String> out) {
    this(scenario, repeat, out, Keeper.NONE);
  }

  /** Like the other constructor, with a keeper that records each failed run. */
  public SimBatch(Scenario scenario, String repeat, Consumer<String> out, Keeper keeper) {
    this.scenario = scenario;
    this.repeat = repeat;
    this.out = out;
    this.keeper = keeper;
  }

  /**
   * Runs seeds, starting with {@code from}, until at least {@code minSeeds} runs and {@code
   * minEvents} events have happened.
   *
   * @param clock real time in nanoseconds, to measure the speed and to limit the reduction
   * @throws AssertionError if a run fails; the message contains everything that is needed to repeat
   *     it
   */
  public Result run(long from, long minSeeds, long minEvents, LongSupplier clock) {
    ReachCounters reach = new ReachCounters();
    long started = clock.getAsLong();
    long events = 0;
    long reported = 0;
    long seed = from;
    while (seed - from < minSeeds || events < minEvents) {
      Scenario.Run run = scenario.prepare(seed);
      Throwable broken = Shrinker.play(run);
      if (broken != null) {
        throw new AssertionError(report(seed, broken, clock), broken);
      }
      events += run.world().events();
      run.world().countDisks();
      reach.addAll(run.world().reach());
      seed++;
      if (events - reported >= PROGRESS_EVENTS) {
        reported = events;
        double speed = events * 1e9 / (clock.getAsLong() - started);
        out.accept(
            String.format(
                Locale.ROOT,
                "%s: %,d events, %,.0f events/s, next seed %d",
                scenario.name(),
                events,
                speed,
                seed));
      }
    }
    return new Result(seed - from, events, clock.getAsLong() - started, seed, reach);
  }

  /**
   * Runs one seed with a plan, as the command in a failure report does.
   *
   * @throws AssertionError if the run fails; it is not reduced further
   */
  public void replay(long seed, Plan plan) {
    Scenario.Run run = scenario.prepare(seed);
    run.world().follow(plan);
    Throwable broken = Shrinker.play(run);
    if (broken != null) {
      Traced again = trace(seed, plan);
      throw new AssertionError(
          head(seed, broken, again)
              + repeat(seed, plan)
              + keep(seed, plan, 0, again)
              + picture(again, ROWS_OF_SHRUNK),
          broken);
    }
  }

  /** A run that was recorded for a diagram, and its failure. */
  private record Traced(SimWorld world, @Nullable Throwable broken) {
    boolean failsLike(Throwable other) {
      return broken != null && reason(broken).equals(reason(other));
    }
  }

  /** Returns the message of a failure, or its class if it has no message. */
  private static String reason(Throwable broken) {
    String message = broken.getMessage();
    return message == null ? broken.toString() : message;
  }

  private Traced trace(long seed, Plan plan) {
    Scenario.Run run = scenario.prepare(seed);
    run.world().follow(plan);
    run.world().traceNewest(ROWS_OF_SHRUNK);
    return new Traced(run.world(), Shrinker.play(run));
  }

  private String report(long seed, Throwable broken, LongSupplier clock) {
    Traced whole = trace(seed, Plan.NOTHING);
    if (!whole.failsLike(broken)) {
      return head(seed, broken, whole)
          + repeat(seed, Plan.NOTHING)
          + keep(seed, Plan.NOTHING, 0, whole)
          + picture(whole, ROWS);
    }
    Shrinker.Shrunk shrunk = Shrinker.shrink(scenario, seed, whole.world(), broken, clock);
    Traced small = trace(seed, shrunk.plan());
    return head(seed, broken, whole)
        + what(shrunk, whole.world().decisions(), small)
        + repeat(seed, shrunk.plan())
        + keep(seed, shrunk.plan(), whole.world().events(), small)
        + picture(small, ROWS_OF_SHRUNK);
  }

  private String head(long seed, Throwable broken, Traced again) {
    String second = "the same";
    if (again.broken() == null) {
      second = "none: the second run did not fail, so a run depends on more than its seed";
    } else if (!again.failsLike(broken)) {
      second = reason(again.broken());
    }
    return String.format(
        Locale.ROOT,
        "%s, seed %d, event %d%n%s%nagain: %s%n",
        scenario.name(),
        seed,
        again.world().events(),
        reason(broken),
        second);
  }

  /** Describes what remains of a reduced run. */
  private static String what(Shrinker.Shrunk shrunk, DecisionFilter whole, Traced small) {
    DecisionFilter decided = small.world().decisions();
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "shrunk in %d runs%s to event %d: %s, %s, %s, of which %d late%n",
            shrunk.runs(),
            shrunk.complete() ? "" : " (no time for more)",
            small.world().events(),
            rest("faults", Kind.FAULTS, shrunk.plan(), decided, whole),
            rest("client operations", Kind.OPERATIONS, shrunk.plan(), decided, whole),
            rest("messages", Kind.MESSAGES, shrunk.plan(), decided, whole),
            late(shrunk.plan(), decided)));
    text.append(small.broken() == null ? "" : reason(small.broken())).append('\n');
    decided.faults().forEach(fault -> text.append("  ").append(fault).append('\n'));
    return text.toString();
  }

  private static String rest(
      String what, Kind kind, Plan plan, DecisionFilter decided, DecisionFilter whole) {
    int left = decided.counted(kind) - plan.count(kind);
    return String.format(Locale.ROOT, "%d of %d %s", left, whole.counted(kind), what);
  }

  /** Returns how many messages need their delay: with a shorter one the run would not fail. */
  private static int late(Plan plan, DecisionFilter decided) {
    int late = 0;
    for (int message = 1; message <= decided.counted(Kind.MESSAGES); message++) {
      if (!plan.has(Kind.MESSAGES, message) && !plan.has(Kind.DELAYS, message)) {
        late++;
      }
    }
    return late;
  }

  private String repeat(long seed, Plan plan) {
    return String.format("repeat: %s%n", command(seed, plan));
  }

  private String command(long seed, Plan plan) {
    return String.format(Locale.ROOT, repeat, seed) + (plan.isEmpty() ? "" : " -Dsim.plan=" + plan);
  }

  private String keep(long seed, Plan plan, long wholeEvents, Traced run) {
    return keeper.keep(
        new Failed(scenario, seed, plan, command(seed, plan), wholeEvents, run.world().events()));
  }

  private static String picture(Traced run, int rows) {
    return SpaceTimeDiagram.draw(run.world().ids(), run.world().trace(), rows);
  }
}
