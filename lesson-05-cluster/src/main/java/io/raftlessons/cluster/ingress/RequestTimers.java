package io.raftlessons.cluster.ingress;

import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftlessons.cluster.services.monitor.HandlerName;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * The metric {@code raft.ingress.requests}, by service, handler and status. Keys and unknown paths
 * are not used as labels, because their number is unlimited. Thread-safe.
 */
final class RequestTimers {
  /** Number of timers of registered handlers. Further ones count as {@link HandlerName#OTHER}. */
  static final int MAX_REGISTERED = 500;

  /** The metric counts for each of these times how many calls took at most that long. */
  private static final Duration[] BUCKETS =
      LongStream.of(1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  /** The handler that serves a request. */
  record Served(HandlerName name, boolean builtIn) {
    static final Served NONE = new Served(new HandlerName("none", "none"), true);
  }

  private record Labels(HandlerName name, int status) {}

  private final MeterProvider<Timer> timers;

  /** The labels of registered handlers that have a timer; at most {@link #MAX_REGISTERED}. */
  private final Set<Labels> registered = ConcurrentHashMap.newKeySet();

  RequestTimers(MeterRegistry registry) {
    timers =
        Timer.builder("raft.ingress.requests")
            .description("Answered calls and their duration")
            .serviceLevelObjectives(BUCKETS)
            .withRegistry(registry);
  }

  /** Records an answered request. */
  void record(Served served, int status, long nanos) {
    Labels labels = new Labels(served.name(), status);
    HandlerName name =
        served.builtIn() || registered.contains(labels) || admit(labels)
            ? served.name()
            : HandlerName.OTHER;
    timers
        .withTags(
            "service", name.service(),
            "handler", name.handler(),
            "status", Integer.toString(status))
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  private synchronized boolean admit(Labels labels) {
    if (registered.size() < MAX_REGISTERED) {
      registered.add(labels);
    }
    return registered.contains(labels);
  }
}
