package io.raftlessons.cluster.services.invoker;

import io.raftlessons.runtime.Reasons;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * Sets up TLS at the first connection that needs it. Loading the ciphers and the trusted
 * certificates takes more time than the rest of a client's start, and would slow down the first
 * calls of services without TLS. Thread-safe.
 */
final class LazySslContextFactory extends SslContextFactory.Client {
  private boolean isLoaded;

  @Override
  protected void doStart() {}

  @Override
  public SSLEngine newSSLEngine(String host, int port) {
    loadOnce();
    return super.newSSLEngine(host, port);
  }

  private synchronized void loadOnce() {
    if (!isLoaded) {
      try {
        super.doStart();
      } catch (Exception e) {
        throw new IllegalStateException("cannot set up TLS: " + Reasons.of(e), e);
      }
      isLoaded = true;
    }
  }
}
