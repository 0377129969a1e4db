package io.raftlessons.cluster.http;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * Limits the number of requests that the ingress works on. A connection needs a <em>turn</em> to
 * read a request. Until it gets one, the request stays in the socket and takes no heap. {@link
 * QueueDeadline} is the only time limit of that wait. Thread-safe.
 */
final class Turns {
  private final IntSupplier limit;
  private final Handshakes handshakes;

  /** Since when each connection has had its turn, in nanoseconds. */
  private final Map<AdmittedConnection, Long> active = new HashMap<>();

  /** Since when each connection has been waiting for a turn, in nanoseconds; oldest first. */
  private final Map<AdmittedConnection, Long> queued = new LinkedHashMap<>();

  Turns(IntSupplier limit, Handshakes handshakes) {
    this.limit = limit;
    this.handshakes = handshakes;
  }

  /** Returns whether a connection may read. Otherwise queues it for its handshake or its turn. */
  boolean take(AdmittedConnection connection) {
    if (connection.isInHandshake()) {
      handshakes.add(connection);
      return false;
    }
    return takeOrQueue(connection);
  }

  private synchronized boolean takeOrQueue(AdmittedConnection connection) {
    // A closing connection only cleans up, and might never end its turn.
    if (active.containsKey(connection) || connection.isClosing()) {
      return true;
    }
    if (queued.isEmpty() && active.size() < limit.getAsInt()) {
      active.put(connection, System.nanoTime());
      return true;
    }
    connection.enterQueue();
    queued.putIfAbsent(connection, System.nanoTime());
    return false;
  }

  /** Ends the turn of a connection, if it has one. */
  void end(AdmittedConnection connection) {
    List<AdmittedConnection> admitted = new ArrayList<>();
    synchronized (this) {
      active.remove(connection);
      while (!queued.isEmpty() && active.size() < limit.getAsInt()) {
        AdmittedConnection next = queued.keySet().iterator().next();
        queued.remove(next);
        active.put(next, System.nanoTime());
        admitted.add(next);
      }
    }
    admitted.forEach(AdmittedConnection::resumeReading);
  }

  /** Ends the turn of a closed connection, or its wait for one. */
  void forget(AdmittedConnection connection) {
    synchronized (this) {
      queued.remove(connection);
    }
    end(connection);
  }

  synchronized int taken() {
    return active.size();
  }

  synchronized int queued() {
    return queued.size();
  }

  /** Returns the connections whose turns began before this time. */
  synchronized List<AdmittedConnection> heldSince(long time) {
    return active.entrySet().stream()
        .filter(turn -> time - turn.getValue() > 0)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns how long the first connection in the queue has been waiting; 0 if none waits. */
  synchronized long longestWaitNanos(long now) {
    return queued.isEmpty() ? 0 : now - queued.values().iterator().next();
  }
}
