package monitoring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftlessons.core.Role;
import io.raftlessons.replication.RaftMetrics;
import io.raftlessons.snapshots.Raft;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Registers the meters of one server. Each meter reads {@link Raft#metrics} when it is polled. */
public record RaftMeters(Raft raft) implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    gauge(registry, "raft.leader", metrics -> metrics.role() == Role.LEADER ? 1 : 0);
    gauge(registry, "raft.term", RaftMetrics::term);
    gauge(registry, "raft.commit.index", RaftMetrics::commitIndex);
    gauge(registry, "raft.applied.index", RaftMetrics::lastApplied);
    gauge(registry, "raft.follower.lag", RaftMeters::largestLag);
    timeGauge(registry, "raft.last.contact", RaftMetrics::lastContact);
    timeGauge(registry, "raft.pending.sync", RaftMetrics::pendingSync);
    timeGauge(registry, "raft.machine.call", RaftMetrics::machineCall);
    counter(registry, "raft.elections", RaftMetrics::elections);
    counter(registry, "raft.failed.commands", RaftMetrics::failedCommands);
    counter(registry, "raft.snapshots", metrics -> metrics.snapshots().taken());
    counter(registry, "raft.snapshot.failures", metrics -> metrics.snapshots().failures());
  }

  private static long largestLag(RaftMetrics metrics) {
    return metrics.followerLag().isEmpty() ? 0 : Collections.max(metrics.followerLag().values());
  }

  private void gauge(MeterRegistry registry, String name, ToLongFunction<RaftMetrics> value) {
    Gauge.builder(name, () -> value.applyAsLong(raft.metrics()))
        .tag("server", raft.id())
        .register(registry);
  }

  private void timeGauge(
      MeterRegistry registry, String name, Function<RaftMetrics, Duration> value) {
    TimeGauge.builder(name, () -> value.apply(raft.metrics()).toMillis(), TimeUnit.MILLISECONDS)
        .tag("server", raft.id())
        .register(registry);
  }

  private void counter(MeterRegistry registry, String name, ToLongFunction<RaftMetrics> value) {
    FunctionCounter.builder(name, raft, server -> value.applyAsLong(server.metrics()))
        .tag("server", raft.id())
        .register(registry);
  }
}
