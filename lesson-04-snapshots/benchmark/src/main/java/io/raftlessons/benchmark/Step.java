package io.raftlessons.benchmark;

import io.raftlessons.benchmark.replica.Load;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One of the loads that a cluster runs after its start.
 *
 * @param column the column for the result, or {@code null} if the load only warms the JVMs up
 */
record Step(Load load, @Nullable Column column) {
  /** Time in which an engine adapts to a new payload or load, in seconds. */
  private static final double SETTLE_SECONDS = 0.4;

  /** Returns the steps of a cluster in their order. They are the same for all engines. */
  static List<Step> all(Options options) {
    List<Step> steps = new ArrayList<>();
    int firstPayload = options.payloads.get(0);
    if (options.firstSeconds > 0) {
      steps.add(
          new Step(
              new Load(firstPayload, 1, 0, options.firstSeconds),
              new Column(firstPayload, 1, options.firstSeconds)));
    }
    if (options.warmUpSeconds > 0) {
      steps.add(
          new Step(new Load(firstPayload, options.loads.get(0), 0, options.warmUpSeconds), null));
    }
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

  String title() {
    return column == null ? "warm-up" : column.title();
  }
}
