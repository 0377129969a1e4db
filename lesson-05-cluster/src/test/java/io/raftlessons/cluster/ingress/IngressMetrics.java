package io.raftlessons.cluster.ingress;

import io.micrometer.core.instrument.MeterRegistry;

/** Gives tests of other packages the metrics of the ingress. */
public final class IngressMetrics {
  private IngressMetrics() {}

  /** Records a request in the registry, as the ingress does after its answer. */
  public static void record(MeterRegistry registry) {
    new RequestTimers(registry).record(RequestTimers.Served.NONE, 200, 1_000_000);
  }
}
