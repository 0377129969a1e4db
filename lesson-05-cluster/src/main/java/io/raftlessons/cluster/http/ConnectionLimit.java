package io.raftlessons.cluster.http;

import java.nio.channels.SelectableChannel;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntSupplier;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.ServerConnector;
import org.jspecify.annotations.Nullable;

/**
 * Stops a connector from accepting while it has the most connections. Jetty's own class for this
 * job visits every connection whenever the limit is reached. Thread-safe.
 */
final class ConnectionLimit implements SelectorManager.AcceptListener {
  private final LimitWarning warning =
      new LimitWarning(
          "all {} connections for clients are open, so further clients wait. 'max-connections' sets the limit; with auto, it grows with 'heap' and the limit of open files");

  private final IntSupplier limit;
  private final Set<SelectableChannel> open = new HashSet<>();

  /** Null before {@link #applyTo}. */
  private @Nullable ServerConnector connector;

  private volatile boolean isReached;

  ConnectionLimit(IntSupplier limit) {
    this.limit = limit;
  }

  synchronized void applyTo(ServerConnector limited) {
    connector = limited;
    limited.getSelectorManager().addEventListener(this);
  }

  boolean isReached() {
    return isReached;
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
    update();
  }

  /** Compares the number of connections with the current limit. */
  synchronized void update() {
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
