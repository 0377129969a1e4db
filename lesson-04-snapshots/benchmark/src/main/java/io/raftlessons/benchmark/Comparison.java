package io.raftlessons.benchmark;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Measures each engine in each round, and reports the progress on the standard error. */
final class Comparison {
  /** Estimate of the time in which a cluster starts, catches up and stops, in seconds. */
  private static final double OVERHEAD_SECONDS = 5;

  private final Options options;
  private final Workspace workspace;
  private final List<Step> steps;
  private final ResultTable table = new ResultTable();
  private final List<String> failures = new ArrayList<>();

  Comparison(Options options, Workspace workspace) {
    this.options = options;
    this.workspace = workspace;
    steps = Step.all(options);
  }

  /** Runs all rounds. A failure ends only the round of one engine. */
  void run() throws IOException, InterruptedException {
    double secondsPerStart =
        OVERHEAD_SECONDS + steps.stream().mapToDouble(step -> step.load().totalSeconds()).sum();
    List<EngineKind> engines = new ArrayList<>(options.engines);
    int startsLeft = options.rounds * engines.size();
    for (int round = 1; round <= options.rounds; round++) {
      for (EngineKind engine : engines) {
        long seconds = Math.round(secondsPerStart * startsLeft--);
        System.err.printf(
            Locale.ROOT,
            "round %d of %d, %s (about %d min %d s left)%n",
            round,
            options.rounds,
            engine.title(),
            seconds / 60,
            seconds % 60);
        measure(engine, round);
        workspace.clear();
      }
      // A machine's speed drifts, so no engine has the same place in every round.
      Collections.rotate(engines, Math.max(1, engines.size() / options.rounds));
    }
  }

  ResultTable table() {
    return table;
  }

  /** Returns a line for each round of an engine that failed. */
  List<String> failures() {
    return failures;
  }

  private void measure(EngineKind engine, int round) throws InterruptedException {
    String stage = "start";
    try {
      Cluster cluster = new Cluster(new ReplicaLauncher(options, workspace).start(engine, round));
      System.err.println("  the leader is " + cluster.awaitLeader().name());
      for (Step step : steps) {
        stage = step.title();
        Measurement result = cluster.measure(step.load());
        System.err.printf(
            Locale.ROOT,
            "  %-22s %,9.0f commands/s %,9.1f us CPU/command   others: %.2f cores%n",
            stage,
            result.commandsPerSecond(),
            result.cpuMicrosPerCommand(),
            result.otherCores());
        Column column = step.column();
        if (column != null) {
          table.add(engine, column, result);
        }
      }
      stage = "stop";
      cluster.stop();
    } catch (IOException e) {
      // Replicas that Ctrl-C has ended are no failure of the engine.
      workspace.checkOpen();
      String failure = engine.title() + ", round " + round + ", " + stage + ": " + e.getMessage();
      System.err.println("  FAILED: " + failure);
      failures.add(failure.lines().findFirst().orElseThrow());
    }
  }
}
