package io.raftlessons.cluster.http;

import java.nio.channels.SelectableChannel;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.jspecify.annotations.Nullable;

/**
 * Stops a connector from accepting while it has the most connections. Jetty's own class for this
 * job visits every connection whenever the limit is reached. Thread-safe.
 */
final class ConnectionLimit implements SelectorManager.AcceptListener, SslHandshakeListener {
  /** The time below the limit after which the system's accept queue counts as drained. */
  private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LimitWarning warning =
      new LimitWarning(
          "all {} connections for clients are open, so further clients wait. 'max-connections' sets the limit; with auto, it grows with 'heap' and the limit of open files");

  private final IntSupplier limit;
  private final Set<SelectableChannel> open = new HashSet<>();

  /** The open connections whose TLS handshakes have succeeded. */
  private final Set<SelectableChannel> secured = new HashSet<>();

  /** Null before {@link #applyTo}. */
  private @Nullable ServerConnector connector;

  private volatile boolean isReached;

  /** The last time at which the limit is known to have been reached, in nanoseconds. */
  private long reachedAt = System.nanoTime() - DRAIN_NANOS;

  /** The last time at which the accept queue counted as drained, in nanoseconds. */
  private long drainedAt = System.nanoTime();

  ConnectionLimit(IntSupplier limit) {
    this.limit = limit;
  }

  synchronized void applyTo(ServerConnector limited) {
    connector = limited;
    limited.getSelectorManager().addEventListener(this);
    SslConnectionFactory tls = limited.getConnectionFactory(SslConnectionFactory.class);
    if (tls != null) {
      tls.addBean(this);
    }
  }

  boolean isReached() {
    return isReached;
  }

  /**
   * Returns how long a client that was just accepted may have waited in the accept queue. The
   * system does not report the exact time.
   */
  synchronized long longestWaitNanos() {
    return System.nanoTime() - drainedAt;
  }

  /** Returns whether more than a quarter of the connections have not finished a TLS handshake. */
  synchronized boolean hasManyUnsecured() {
    return open.size() - secured.size() > open.size() / 4;
  }

  @Override
  public synchronized void handshakeSucceeded(Event event) {
    SelectableChannel channel = ((TimedConnection) event.getEndPoint().getConnection()).channel();
    if (open.contains(channel)) {
      secured.add(channel);
    }
  }

  @Override
  public synchronized void onAccepting(SelectableChannel channel) {
    open.add(channel);
    update();
  }

  @Override
  public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
    onClosed(channel);
  }

  @Override
  public synchronized void onClosed(SelectableChannel channel) {
    open.remove(channel);
    secured.remove(channel);
    update();
  }

  /** Compares the number of connections with the current limit. */
  synchronized void update() {
    long now = System.nanoTime();
    if (isReached) {
      reachedAt = now;
    } else if (now - reachedAt >= DRAIN_NANOS) {
      drainedAt = now;
    }
    int max = limit.getAsInt();
    isReached = open.size() >= max;
    if (connector != null) {
      connector.setAccepting(!isReached);
    }
    if (isReached) {
      warning.log(max);
    }
  }
}
