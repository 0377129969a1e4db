package io.raftlessons.cluster.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.raftlessons.cluster.services.monitor.CallReport;
import io.raftlessons.cluster.services.monitor.CallReport.Counts;
import io.raftlessons.cluster.services.monitor.HandlerName;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The metrics of the calls of registered services, by service and handler. Thread-safe. */
final class ServiceMetrics {
  /** The numbers that the meters of a handler read. */
  private static final class Latest {
    volatile Counts value;

    Latest(Counts value) {
      this.value = value;
    }
  }

  private final MeterRegistry registry;
  private final Map<HandlerName, Latest> latest = new TreeMap<>();

  ServiceMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Sets the values of the meters, and registers the meters of new handlers. */
  synchronized void update(CallReport report) {
    for (Counts counts : report.handlers()) {
      latest.computeIfAbsent(counts.name(), name -> register(counts)).value = counts;
    }
  }

  private Latest register(Counts first) {
    Latest counts = new Latest(first);
    Tags tags = Tags.of("service", first.name().service(), "handler", first.name().handler());
    String ended = "calls that this node has run to their end";
    counter("calls", ended, tags.and("status", "succeeded"), counts, Counts::succeeded);
    counter("calls", ended, tags.and("status", "failed"), counts, Counts::failed);
    counter(
        "failed.attempts",
        "attempts of this node after which the call was retried or paused",
        tags,
        counts,
        Counts::failedAttempts);
    gauge("failing.calls", "calls in the cluster that keep failing", tags, counts, Counts::failing);
    gauge(
        "paused.calls",
        "calls in the cluster that their failures have paused",
        tags,
        counts,
        Counts::paused);
    gauge(
        "operator.paused.calls",
        "calls in the cluster that an operator has paused",
        tags,
        counts,
        Counts::pausedByOperator);
    return counts;
  }

  private void counter(
      String name, String what, Tags tags, Latest counts, ToLongFunction<Counts> value) {
    FunctionCounter.builder(
            "raft.service." + name, counts, now -> (double) value.applyAsLong(now.value))
        .description(what)
        .tags(tags)
        .register(registry);
  }

  private void gauge(
      String name, String what, Tags tags, Latest counts, ToLongFunction<Counts> value) {
    Gauge.builder("raft.service." + name, () -> value.applyAsLong(counts.value))
        .description(what)
        .tags(tags)
        .register(registry);
  }
}
