package io.raftlessons.cluster.http;

import java.time.Duration;
import java.util.Optional;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * Creates the connector that listens for HTTP/1.1. The connector allocates a new buffer for each
 * use instead of taking one from Jetty's pool.
 *
 * <p>Jetty's pool is not safe if clients send invalid requests. After a request that Jetty cannot
 * parse, for example one with headers that are too large, two threads may close the connection at
 * once and release the same buffer twice. The pool then gives that buffer to two connections, and a
 * client may read another client's answer.
 */
public final class HttpConnector {
  /**
   * Time after which an idle connection is closed. Longer than load balancers keep connections:
   * most of them keep one for 60 seconds.
   */
  public static final Duration IDLE = Duration.ofSeconds(75);

  private HttpConnector() {}

  /**
   * @param plain creates the connections
   * @param host the address to bind to
   * @param port 0 for any free port
   * @param tls the certificate of the server; empty for a connector without TLS
   */
  public static ServerConnector create(
      Server server,
      SlowClientMonitor plain,
      String host,
      int port,
      Optional<SslContextFactory.Server> tls) {
    HttpConfiguration http = plain.getHttpConfiguration();
    // Without a pool, direct buffers would be expensive to allocate.
    http.setUseInputDirectByteBuffers(false);
    http.setUseOutputDirectByteBuffers(false);
    // Jetty's cache of header fields would take 100 KiB of heap for each connection.
    http.setHeaderCacheSize(0);
    if (tls.isPresent()) {
      // Accept requests for host names that are not in the certificate, such as that of a load
      // balancer. Only the client has to check the name.
      http.addCustomizer(new SecureRequestCustomizer(false));
    }
    ServerConnector connector =
        new ServerConnector(
            server,
            null,
            null,
            new ByteBufferPool.NonPooling(),
            1,
            1,
            tls.isPresent()
                ? new ConnectionFactory[] {
                  new SslConnectionFactory(tls.get(), plain.getProtocol()), plain
                }
                : new ConnectionFactory[] {plain});
    connector.setHost(host);
    connector.setPort(port);
    connector.setIdleTimeout(IDLE.toMillis());
    return connector;
  }
}
