package io.raftlessons.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.Repeat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.TestInfo;

/**
 * Runs the seeds of a simulation that the command line selects, and names the command that repeats
 * a failed seed.
 *
 * <p>{@code -Dsim.seed=N} runs one seed. {@code -Dsim.from=N} sets the first seed, and {@code
 * -Dsim.seeds=N} the number of seeds. {@code -Dsim.seconds=N} runs seeds for that time instead.
 */
public final class SeededRuns {
  /** The tag by which {@code .ci/seeds} finds the simulations. */
  public static final String TAG = "seeds";

  /** A simulation that is no {@link Scenario}. It throws if the run of a seed fails. */
  public interface Simulation {
    void play(long seed) throws IOException;
  }

  private SeededRuns() {}

  /**
   * Runs a scenario from seed 1.
   *
   * @return the counters of all runs; empty if the command line has asked for a time or for fewer
   *     than the usual seeds, because such runs may miss a situation
   */
  public static Optional<ReachCounters> simulate(
      TestInfo test, Scenario scenario, long usualSeeds) {
    SimBatch batch = new SimBatch(scenario, repeat(test) + "%d", System.out::println);
    String plan = System.getProperty("sim.plan");
    Long onlySeed = Long.getLong("sim.seed");
    if (plan != null && onlySeed != null) {
      batch.replay(onlySeed, Plan.parse(plan));
      return Optional.empty();
    }
    ReachCounters reach = new ReachCounters();
    LongConsumer run =
        seed -> reach.addAll(batch.run(seed, 1, 0, SimulationSuite.clockOfReport()).reach());
    return runSelected(nameOf(test), 1, usualSeeds, run) ? Optional.of(reach) : Optional.empty();
  }

  /** Runs a simulation. Returns whether it has run at least the usual number of seeds. */
  public static boolean play(
      TestInfo test, long firstSeed, long usualSeeds, Simulation simulation) {
    String repeat = repeat(test);
    LongConsumer run =
        seed -> {
          try {
            simulation.play(seed);
          } catch (IOException e) {
            throw new UncheckedIOException("repeat: " + repeat + seed, e);
          } catch (Error | RuntimeException e) {
            throw new AssertionError(e + "\nrepeat: " + repeat + seed, e);
          }
        };
    return runSelected(nameOf(test), firstSeed, usualSeeds, run);
  }

  private static boolean runSelected(
      String name, long firstSeed, long usualSeeds, LongConsumer run) {
    Long onlySeed = Long.getLong("sim.seed");
    if (onlySeed != null) {
      run.accept(onlySeed);
      return false;
    }
    long from = Long.getLong("sim.from", firstSeed);
    Long seconds = Long.getLong("sim.seconds");
    if (seconds != null) {
      runForSeconds(name, from, seconds, run);
      return false;
    }
    long seeds = Long.getLong("sim.seeds", usualSeeds);
    for (long seed = from; seed < from + seeds; seed++) {
      run.accept(seed);
    }
    return seeds >= usualSeeds;
  }

  /** Runs at least one seed, and further seeds until the time is up. Prints the passed seeds. */
  static void runForSeconds(String name, long from, long seconds, LongConsumer run) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    long seed = from;
    do {
      run.accept(seed++);
    } while (System.nanoTime() - end < 0);
    System.out.println(
        String.format(Locale.ROOT, "%s: seeds %d to %d passed", name, from, seed - 1));
  }

  /** Returns the command that repeats a seed of the test, up to the number of the seed. */
  private static String repeat(TestInfo test) {
    assertThat(test.getTags()).as("tags of a simulation, which .ci/seeds must find").contains(TAG);
    return Repeat.command(Lesson.current().name(), nameOf(test)) + " -Dsim.seed=";
  }

  private static String nameOf(TestInfo test) {
    return test.getTestClass().orElseThrow().getSimpleName()
        + "#"
        + test.getTestMethod().orElseThrow().getName();
  }
}
