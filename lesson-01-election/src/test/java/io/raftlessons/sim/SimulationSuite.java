package io.raftlessons.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.ParallelRuns;
import io.raftlessons.course.Repeat;
import io.raftlessons.course.SharedCredit;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.trace.SimTraces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.TestReporter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests every scenario in the same way: many seeds must pass and meet every kind of fault, a seed
 * must give the same run in another JVM, and the runs must equal those in the golden file.
 *
 * <p>{@code -Dsim.seed=N} runs one seed; with {@code -Dsim.plan=P} it leaves out the events of that
 * {@link Plan}. {@code -Dsim.from=N} sets the first seed, {@code -Dsim.seeds=N} and {@code
 * -Dsim.events=N} set the least number of seeds and events. {@code -Dsim.seconds=N} runs seeds for
 * that time instead.
 *
 * <p>Three tests begin with seed 1. If they run together, each continues where the previous one has
 * ended.
 */
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("simulation")
public abstract class SimulationSuite {
  private static final Logger log = LoggerFactory.getLogger(SimulationSuite.class);
  static final int COMPARED_SEEDS = 20;

  /** A graded run with more events counts as failed. Runs of the reference are far shorter. */
  private static final long GRADED_EVENTS = 200_000;

  /** The largest number of seeds in a normal build. */
  private static final long QUICK_SEEDS = 40;

  /** If this number of graded seeds fail and none passes, the remaining seeds are not run. */
  private static final int HOPELESS = 20;

  /** Counters of faults that must not stay at zero in a thousand seeds of any scenario. */
  private static final List<String> EVERY_FAULT =
      List.of(
          "message lost",
          "message cut off",
          "message doubled",
          "message overtook another",
          "crash in the middle of a disk operation",
          "server stopped by a failing disk",
          "disk: unsynced write lost",
          "disk: unsynced write torn",
          "disk: unsynced writes reordered",
          "disk: unsynced name lost",
          "disk: failed read",
          "disk: no space",
          "fault: crash",
          "fault: crash of all servers",
          "fault: partition",
          "fault: one-way cut",
          "fault: isolation",
          "fault: pause",
          "fault: slow disk",
          "fault: hung disk",
          "fault: failing disk",
          "fault: full disk",
          "fault: unreadable disk");

  /** The hashes of the first seeds; null until a test needs them. */
  private @Nullable List<String> hashes;

  /** The seeds from 1 to this number have passed in earlier tests. Always 0 in a grading. */
  private long passedSeeds;

  /** The counters of those seeds. */
  private final ReachCounters reachOfPassedSeeds = new ReachCounters();

  protected abstract Scenario scenario();

  /** Returns the directory name of the module, for the command that repeats a run. */
  protected abstract String module();

  /**
   * Returns the counters, in addition to those of the faults, that must not stay at zero in a
   * thousand seeds.
   */
  protected abstract List<String> mustReach();

  /** Returns the number of seeds that the normal and the slow tests simulate together. */
  protected long seeds() {
    return 1_000;
  }

  /** Returns the counters that must not stay at zero in the seeds of the slow test. */
  protected List<String> mustReachSoon() {
    return List.of();
  }

  /** Returns the counters that must not stay at zero in the seeds of a normal build. */
  protected List<String> mustReachInEachBuild() {
    return List.of();
  }

  /** Returns a batch that reports the first failing seed with the command that repeats it. */
  protected final SimBatch batch() {
    String test = getClass().getSimpleName();
    String method = StudentImplementation.isChosen() ? "#gradedSeeds" : "#manySeeds";
    String repeat = Repeat.command(module(), test + method) + " -Dsim.seed=%d";
    return new SimBatch(
        scenario(), repeat, log::info, failed -> SimTraces.keep(module(), test, failed));
  }

  /**
   * Runs one seed, and checks that it still reaches the situation for which it was chosen. A change
   * of the protocol or the simulator can turn the seed into an ordinary one.
   *
   * @param situation the name of a counter
   */
  protected final void runPinnedSeed(long seed, String situation) {
    assertThat(batch().run(seed, 1, 0, System::nanoTime).reach().of(situation))
        .as("counter \"%s\" of seed %s. If it is 0, pin a seed that reaches it", situation, seed)
        .isPositive();
  }

  @Test
  @Order(2)
  @Tag(SeededRuns.TAG)
  void manySeeds() {
    Long one = Long.getLong("sim.seed");
    String plan = System.getProperty("sim.plan");
    if (plan != null) {
      if (one == null) {
        throw new IllegalArgumentException("-Dsim.plan=" + plan + " also needs -Dsim.seed=N");
      }
      batch().replay(one, Plan.parse(plan));
      return;
    }
    if (one != null) {
      log.info("{}", batch().run(one, 1, 0, System::nanoTime));
      return;
    }
    long from = Long.getLong("sim.from", 1);
    long seeds = Long.getLong("sim.seeds", quickSeeds());
    Long seconds = Long.getLong("sim.seconds");
    if (seconds != null) {
      SimBatch batch = batch();
      String name = getClass().getSimpleName() + "#manySeeds";
      SeededRuns.runForSeconds(
          name, from, seconds, seed -> batch.run(seed, 1, 0, System::nanoTime));
    } else if (from == 1 && seeds == quickSeeds()) {
      reachOfPassedSeeds.addAll(runSeeds(passedSeeds + 1, seeds - passedSeeds).reach());
      passedSeeds = seeds;
      assertReached(reachOfPassedSeeds, mustReachInEachBuild());
    } else {
      runSeeds(from, seeds);
    }
  }

  private long quickSeeds() {
    return Math.min(seeds() / 4, QUICK_SEEDS);
  }

  /**
   * Runs the seeds that {@link #manySeeds} leaves out in a normal build, and checks that they meet
   * every kind of fault and situation.
   */
  @Test
  @Tag("slow")
  void remainingSeedsReachEverySituation() {
    SimBatch.Result result = runSeeds(quickSeeds() + 1, seeds() - quickSeeds());
    assertReached(result.reach(), mustReachSoon());
    if (seeds() >= 1_000) {
      assertReached(result.reach(), EVERY_FAULT);
      assertReached(result.reach(), mustReach());
    }
  }

  private SimBatch.Result runSeeds(long from, long seeds) {
    SimBatch.Result result =
        batch().run(from, seeds, Long.getLong("sim.events", 0), System::nanoTime);
    log.info("{}: {}", scenario().name(), result);
    if (result.seeds() >= 1_000) {
      assertReached(result.reach(), EVERY_FAULT);
      assertReached(result.reach(), mustReach());
    }
    return result;
  }

  private static void assertReached(ReachCounters reach, List<String> counters) {
    for (String counter : counters) {
      assertThat(reach.of(counter)).as(counter).isPositive();
    }
  }

  /**
   * Grades the scenario by the share of fixed seeds that pass, and fails unless all do. {@code
   * -Dsim.from=N} sets the first seed, so that an instructor can use other seeds, and {@code
   * -Dgrade.seeds=N} their number. With {@code -Dsim.seed=N} only that seed runs, as in {@link
   * #manySeeds}.
   */
  protected final void grade(TestReporter reporter, int usual) {
    if (System.getProperty("sim.seed") != null) {
      manySeeds();
      return;
    }
    long from = Long.getLong("sim.from", 1);
    int seeds = Integer.getInteger("grade.seeds", usual);
    SharedCredit credit = new SharedCredit(reporter);
    credit.planned(seeds);
    int first = Math.min(seeds, HOPELESS);
    Map<Long, Long> broken = new ConcurrentHashMap<>();
    play(from, first, broken);
    int clean = first - broken.size();
    if (clean > 0) {
      play(from + first, seeds - first, broken);
      clean = seeds - broken.size();
    }
    credit.clean(clean, seeds);
    Map.Entry<Long, Long> firstBroken = new TreeMap<>(broken).firstEntry();
    if (firstBroken != null) {
      long seed = firstBroken.getKey();
      credit.failed(seed, firstBroken.getValue());
      batch().run(seed, 1, 0, clockOfReport());
      throw new AssertionError("seed " + seed + " failed, but passed when it was run again");
    }
  }

  /**
   * Returns the clock that limits how long a failed run is made smaller. With {@code
   * -Dsim.shrink=false} the time is up at once, because the table of known bugs needs no reports.
   */
  public static LongSupplier clockOfReport() {
    AtomicLong late = new AtomicLong();
    return "false".equals(System.getProperty("sim.shrink"))
        ? () -> late.getAndAdd(Shrinker.BUDGET)
        : System::nanoTime;
  }

  /**
   * Runs seeds on all processors.
   *
   * @param broken receives the seeds that fail, each with the number of its events
   */
  private void play(long from, int seeds, Map<Long, Long> broken) {
    ParallelRuns.run(
        seeds,
        number -> {
          long seed = from + number;
          if (1 <= seed && seed <= passedSeeds) {
            return;
          }
          Scenario.Run run = scenario().prepare(seed);
          run.world().noLongerThan(GRADED_EVENTS);
          if (Shrinker.play(run) != null) {
            broken.put(seed, run.world().events());
          }
        });
  }

  /**
   * The golden file was written by another JVM, so this test also finds runs that depend on the
   * JVM.
   */
  @Test
  @Order(1)
  void firstSeedsEqualTheGoldenFile() throws IOException {
    Path record = Path.of("src/test/resources/golden", scenario().name() + ".txt");
    String fresh = String.join("\n", hashes()) + "\n";
    if (Boolean.getBoolean("golden.update")) {
      Files.createDirectories(record.getParent());
      Files.writeString(record, fresh);
    }
    assertThat(fresh)
        .as(
            "%s is outdated. If the runs changed on purpose, run .ci/regenerate",
            record.toAbsolutePath())
        .isEqualTo(Files.readString(record));
  }

  /**
   * Runs seeds, beginning with 1, until one fails. Does not reduce the failing run.
   *
   * @param suite the class name of the suite
   * @return the seed and its failure; "" if all seeds pass
   */
  public static String firstFailure(String suite, int seeds) throws ReflectiveOperationException {
    return ((SimulationSuite) Class.forName(suite).getDeclaredConstructor().newInstance())
        .firstFailure(seeds);
  }

  /** Does the same as {@link #firstFailure(String, int)} for this suite. */
  public final String firstFailure(int seeds) {
    Scenario scenario = scenario();
    for (long seed = 1; seed <= seeds; seed++) {
      Scenario.Run run = scenario.prepare(seed);
      run.world().noLongerThan(GRADED_EVENTS);
      Throwable broken = Shrinker.play(run);
      if (broken != null) {
        String what =
            broken instanceof Violation violation
                ? violation.rule()
                : broken.getClass().getSimpleName();
        return "seed " + seed + ": " + what;
      }
    }
    return "";
  }

  /** Returns the hashes of the first seeds. Equal hashes mean equal runs. */
  public final List<String> hashes() {
    if (hashes == null) {
      hashes = new ArrayList<>();
      for (long seed = 1; seed <= COMPARED_SEEDS; seed++) {
        Scenario.Run run = scenario().prepare(seed);
        run.world().hashDeeply();
        run.play();
        run.world().countDisks();
        reachOfPassedSeeds.addAll(run.world().reach());
        passedSeeds = seed;
        hashes.add(
            String.format(
                Locale.ROOT, "%d %d %016x", seed, run.world().events(), run.world().hash()));
      }
    }
    return hashes;
  }
}
