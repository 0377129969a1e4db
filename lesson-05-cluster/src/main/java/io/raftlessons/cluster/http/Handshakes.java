package io.raftlessons.cluster.http;

import java.util.ArrayDeque;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the TLS handshakes of the ingress on a few threads, so that they do not delay the
 * requests of connected clients. A handshake that waits for its client holds no thread and no turn.
 *
 * <p>New clients are served in order as long as none gives up. In a longer queue, the oldest client
 * is always about to give up, so every handshake would be wasted. The newest client then goes
 * first, unless the oldest one has clearly outlasted all clients that have left. Thread-safe.
 */
public final class Handshakes {
  private record NewClient(ClientHello hello, long since) {}

  private final Executor executor;
  private final int maxThreads;
  private final LongSupplier nanoTime;

  /** The clients whose handshakes have not begun, by the number of their arrival. */
  private final NavigableMap<Long, NewClient> newClients = new TreeMap<>();

  /** The connections that have received a further message of their handshakes. They go first. */
  private final Queue<TimedConnection> begun = new ArrayDeque<>();

  private long arrivals;

  /** Number of tasks that the executor runs or has queued; at most {@link #maxThreads}. */
  private int tasks;

  /** The longest wait after which a client has left since {@link #newClients} was last empty. */
  private long patienceNanos;

  /**
   * @param maxThreads the most threads of the executor that compute handshakes at once
   */
  public Handshakes(Executor executor, int maxThreads, LongSupplier nanoTime) {
    this.executor = executor;
    this.maxThreads = maxThreads;
    this.nanoTime = nanoTime;
  }

  /** Queues a connection that has received a message of its handshake. */
  void add(TimedConnection connection) {
    connection.enterQueue();
    if (connection.receivedBytes() == 0) {
      addNew(connection).watch();
    } else {
      addBegun(connection);
    }
    startTask();
  }

  /** Returns the number of clients whose handshakes have not begun. */
  synchronized int queued() {
    return newClients.size();
  }

  private synchronized ClientHello addNew(TimedConnection connection) {
    if (newClients.isEmpty()) {
      patienceNanos = 0;
    }
    long number = arrivals++;
    long since = nanoTime.getAsLong();
    ClientHello hello = new ClientHello(connection, () -> clientHasLeft(number, since));
    newClients.put(number, new NewClient(hello, since));
    return hello;
  }

  private synchronized void addBegun(TimedConnection connection) {
    begun.add(connection);
  }

  private synchronized void clientHasLeft(long number, long since) {
    newClients.remove(number);
    patienceNanos = Math.max(patienceNanos, nanoTime.getAsLong() - since);
  }

  private void startTask() {
    synchronized (this) {
      if (tasks == maxThreads || (begun.isEmpty() && newClients.isEmpty())) {
        return;
      }
      tasks++;
    }
    try {
      executor.execute(this::computeNext);
    } catch (RejectedExecutionException stopping) {
      // The server closes all connections.
    }
  }

  private void computeNext() {
    try {
      Runnable step = next();
      if (step != null) {
        step.run();
      }
    } finally {
      synchronized (this) {
        tasks--;
      }
      startTask();
    }
  }

  private synchronized @Nullable Runnable next() {
    if (!begun.isEmpty()) {
      return begun.remove()::continueHandshake;
    }
    if (newClients.isEmpty()) {
      return null;
    }
    long longestWait = nanoTime.getAsLong() - newClients.firstEntry().getValue().since();
    boolean oldestIsPatient = longestWait >= patienceNanos * 5 / 4;
    var chosen = oldestIsPatient ? newClients.pollFirstEntry() : newClients.pollLastEntry();
    return chosen.getValue().hello()::answer;
  }
}
