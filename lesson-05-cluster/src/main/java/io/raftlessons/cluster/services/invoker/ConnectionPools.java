package io.raftlessons.cluster.services.invoker;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.ConnectionPool;
import org.eclipse.jetty.client.Destination;
import org.eclipse.jetty.client.DuplexConnectionPool;

/**
 * Creates a pool of connections for each service. If the pools together have reached a limit, a new
 * connection replaces an idle one. Without this rule, each service would keep the file descriptors
 * of its last burst. {@link AttemptQueue} limits the connections that are in use. Thread-safe.
 */
final class ConnectionPools implements ConnectionPool.Factory {
  /** The most connections to a service. The setting for the number of calls is the real limit. */
  private static final int MAX_CONNECTIONS = 100_000;

  private final int limit;
  private final long reuseMillis;
  private final List<Pool> pools = new CopyOnWriteArrayList<>();

  /**
   * @param reuseMillis the age from which a connection gets no new requests
   */
  ConnectionPools(int limit, long reuseMillis) {
    this.limit = limit;
    this.reuseMillis = reuseMillis;
  }

  @Override
  public ConnectionPool newConnectionPool(Destination destination) {
    Pool pool = new Pool(destination);
    pool.setMaxDuration(reuseMillis);
    pools.add(pool);
    return pool;
  }

  private final class Pool extends DuplexConnectionPool {
    Pool(Destination destination) {
      super(destination, MAX_CONNECTIONS);
    }

    @Override
    protected void tryCreate(boolean create) {
      super.tryCreate(create);
      int excess = pools.stream().mapToInt(Pool::getConnectionCount).sum() - limit;
      for (Pool other : pools) {
        while (excess > 0 && !other.equals(this) && other.closeIdleConnection()) {
          excess--;
        }
      }
    }

    private boolean closeIdleConnection() {
      Connection idle = isRunning() ? activate() : null;
      if (idle != null) {
        idle.close();
      }
      return idle != null;
    }
  }
}
