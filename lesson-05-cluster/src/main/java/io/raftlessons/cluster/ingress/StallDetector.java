package io.raftlessons.cluster.ingress;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.server.ServerConnector;

/**
 * Detects that the threads of the ingress hang. A probe takes the way of a request, through the
 * selector and then the thread pool. It needs no connection, so it also passes an ingress that is
 * at its connection limit. Thread-safe.
 */
final class StallDetector {
  /**
   * Number of periods without progress after which the ingress counts as stalled. The detector
   * counts periods instead of reading a clock, so that a pause of the whole process is no stall.
   */
  private static final int MAX_MISSED = 5;

  private final ServerConnector connector;
  private final Duration period;

  /** Number of periods that have ended since the last progress. */
  private final AtomicInteger missed = new AtomicInteger();

  /** Whether a probe is on its way. */
  private final AtomicBoolean probing = new AtomicBoolean();

  /**
   * @param limit time without progress after which the ingress counts as stalled
   */
  StallDetector(ServerConnector connector, Duration limit) {
    this.connector = connector;
    period = limit.dividedBy(MAX_MISSED);
  }

  /** Sends probes until the connector stops. The connector must have started. */
  void start() {
    connector.getScheduler().schedule(this::probe, period);
  }

  /** Notes that the ingress has read a request. Under load, a probe may wait behind many. */
  void progress() {
    missed.set(0);
  }

  boolean isStalled() {
    return missed.get() >= MAX_MISSED;
  }

  private void probe() {
    ManagedSelector selector = connector.getSelectorManager().getBean(ManagedSelector.class);
    if (selector == null || !connector.isRunning()) {
      return;
    }
    missed.incrementAndGet();
    if (probing.compareAndSet(false, true)) {
      selector.submit(ignored -> connector.getExecutor().execute(this::probeArrived));
    }
    start();
  }

  private void probeArrived() {
    probing.set(false);
    progress();
  }
}
