package io.raftlessons.cluster.ingress;

import java.time.Duration;

/**
 * Closes an ingress after a test. The JDK's HTTP client cannot close its idle connections, and an
 * ordinary close would wait a second for them.
 */
public record QuickClose(Ingress ingress) implements AutoCloseable {
  @Override
  public void close() {
    ingress.setIdleTimeAtClose(Duration.ofMillis(10));
    ingress.close();
  }
}
