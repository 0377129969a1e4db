package io.raftlessons.course.trace;

import io.raftlessons.sim.Plan;
import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SimBatch.Failed;
import io.raftlessons.sim.Violation;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Records simulated runs and writes their trace pages. */
public final class SimTraces {
  /**
   * A recorded run.
   *
   * @param broken the exception with which the run failed, or null if it succeeded
   */
  public record Recorded(Recording recording, @Nullable Throwable broken) {}

  private SimTraces() {}

  /** Runs a seed without the events that the plan omits, and records the run. */
  public static Recorded record(Scenario scenario, long seed, Plan plan) {
    Scenario.Run run = scenario.prepare(seed);
    run.world().follow(plan);
    RunRecorder recorder = RunRecorder.of(run.world());
    Throwable broken = null;
    try {
      run.play();
    } catch (RuntimeException | AssertionError e) {
      broken = e;
    }
    return new Recorded(recorder.recording(run.world().clientCalls()), broken);
  }

  /**
   * Writes the trace page of a failed run.
   *
   * @param test the simple name of the test class that ran the simulation
   * @return a line with the path of the page
   */
  public static String keep(String lesson, String test, Failed failed) {
    Recorded run = record(failed.scenario(), failed.seed(), failed.plan());
    RunDescription about =
        about(
            run,
            lesson,
            test,
            failed.scenario().name(),
            failed.seed(),
            failed.repeat(),
            failed.wholeEvents(),
            failed.events());
    Path page = TracePage.write(run.recording(), about);
    return String.format(Locale.ROOT, "trace: %s#%d%n", page, about.step());
  }

  /** Writes the trace page of a seed, whether the run fails or not. */
  public static Path write(
      String lesson, String test, Scenario scenario, long seed, String repeat) {
    Recorded run = record(scenario, seed, Plan.NOTHING);
    return TracePage.write(
        run.recording(), about(run, lesson, test, scenario.name(), seed, repeat, 0, 0));
  }

  private static RunDescription about(
      Recorded run,
      String lesson,
      String test,
      String scenario,
      long seed,
      String repeat,
      long from,
      long to) {
    Throwable broken = run.broken();
    String rule = "";
    String text = "seed " + seed + " of the simulation \"" + scenario + "\" breaks no rule";
    if (broken != null) {
      rule =
          broken instanceof Violation violation
              ? violation.rule()
              : broken.getClass().getSimpleName();
      text = String.valueOf(broken.getMessage());
    }
    return new RunDescription(
        test + "-" + seed,
        lesson,
        RunDescription.currentImpl(),
        test,
        seed,
        broken == null,
        rule,
        text,
        Math.max(0, run.recording().size() - 1),
        repeat,
        from,
        to);
  }
}
