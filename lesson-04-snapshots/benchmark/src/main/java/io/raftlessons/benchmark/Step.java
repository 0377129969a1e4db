package io.raftlessons.benchmark;

import io.raftlessons.benchmark.replica.Load;
import java.util.ArrayList;
import java.util.List;

/** A load that each cluster runs, and the column for its result. */
record Step(Load load, Column column) {
  /** Time in which an engine adapts to a new payload or load, in seconds. */
  private static final double SETTLE_SECONDS = 0.4;

  /** Returns the step that precedes the warm-up, or no step if the options omit it. */
  static List<Step> beforeWarmUp(Options options) {
    int payload = options.payloads.get(0);
    int seconds = options.firstSeconds;
    return seconds == 0
        ? List.of()
        : List.of(new Step(new Load(payload, 1, 0, seconds), new Column(payload, 1, seconds)));
  }

  /** Returns the steps that follow the warm-up, in their order. */
  static List<Step> afterWarmUp(Options options) {
    List<Step> steps = new ArrayList<>();
    for (int payload : options.payloads) {
      for (int inFlight : options.loads) {
        steps.add(
            new Step(
                new Load(payload, inFlight, SETTLE_SECONDS, options.seconds),
                new Column(payload, inFlight, 0)));
      }
    }
    return steps;
  }
}
