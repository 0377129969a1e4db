package io.raftlessons.cluster.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Test;

class HttpConnectorTest {
  private static final int SIZE = 8192;

  private static ServerConnector connector() {
    return HttpConnector.create(
        new Server(),
        SlowClientMonitor.makingRoom(
            new HttpConfiguration(), "test", SlowClientMonitor.ARRIVAL, 64),
        "127.0.0.1",
        0,
        Optional.empty());
  }

  @Test
  void connectionsHaveNoCacheOfHeaderFields() {
    HttpConnectionFactory http = connector().getConnectionFactory(HttpConnectionFactory.class);
    assertThat(http.getHttpConfiguration().getHeaderCacheSize()).isZero();
  }

  @Test
  void idleConnectionsStayOpenForLongerThanLoadBalancersUseThem() {
    assertThat(connector().getIdleTimeout()).isGreaterThan(60_000);
  }

  /**
   * The connector must not use a pool of buffers. Jetty sometimes releases a buffer twice, about
   * once in 50,000 requests with headers that are too large. A pool would then give this buffer to
   * two requests, and one answer would overwrite the other. {@code HttpFuzzTest} sees this as an
   * answer without headers.
   */
  @Test
  void releasedBufferIsNotReused() {
    ByteBufferPool buffers = connector().getByteBufferPool();
    RetainableByteBuffer first = buffers.acquire(SIZE, false);
    byte[] bytes = first.getByteBuffer().array();
    first.release();
    RetainableByteBuffer second = buffers.acquire(SIZE, false);
    assertThat(second.getByteBuffer().array()).isNotSameAs(bytes);
  }
}
