package io.raftlessons.cluster.config;

/**
 * Divides {@link MemoryBudget#clients} among the connections of the ingress, the requests that it
 * works on, and further buffers. The empty node includes 256 connections with a request each.
 *
 * @param maxConnections at least 1
 * @param followsHeap whether the heap may lower {@code maxConnections}
 * @param maxTurns the most requests that the ingress works on at once if the heap has room for them
 */
public record ClientBudget(
    MemoryBudget memory, boolean tls, int maxConnections, boolean followsHeap, int maxTurns) {
  /** The number of connections and of turns for which every heap has room. */
  public static final int LEAST = 256;

  /** The heap for a request with a small body, in all its copies. */
  public static final int TURN_BYTES = 64 << 10;

  /** The buffers for {@link #LEAST} connections with heads of 8 KiB. */
  private static final long LEAST_BUFFERS = 6L << 20;

  /**
   * The limits for one size of the state.
   *
   * @param bufferBytes the heap for large heads, and for bodies that arrive slowly
   */
  public record Limits(int connections, int turns, long bufferBytes) {}

  public ClientBudget {
    if (maxConnections < 1) {
      throw new IllegalArgumentException("maxConnections " + maxConnections + ": at least 1");
    }
  }

  /** Gives the connections up to two thirds, the turns up to a sixth, and the buffers the rest. */
  public Limits limits(long stateBytes) {
    long share = memory.clients(stateBytes);
    int fitting = (int) Math.min(maxConnections, LEAST + share * 2 / 3 / connectionBytes());
    int turns = (int) Math.min(maxTurns, LEAST + share / 6 / TURN_BYTES);
    long buffers = LEAST_BUFFERS + share - usedBytes(fitting, turns, 0);
    return new Limits(followsHeap ? fitting : maxConnections, turns, buffers);
  }

  /** Returns {@link MemoryBudget#lentToClients} for the connections and buffers that exist. */
  public long borrowedBytes(long stateBytes, int connections, long bufferBytes) {
    int turns = Math.min(connections, limits(stateBytes).turns());
    return memory.lentToClients(stateBytes, usedBytes(connections, turns, bufferBytes));
  }

  /** Returns the heap that the clients need beyond that of the empty node. */
  long usedBytes(int connections, int turns, long bufferBytes) {
    return Math.max(0L, connections - LEAST) * connectionBytes()
        + Math.max(0L, turns - LEAST) * TURN_BYTES
        + Math.max(0, bufferBytes - LEAST_BUFFERS);
  }

  /** Returns the heap for a connection whose client waits for an output. An idle one needs less. */
  private int connectionBytes() {
    return (tls ? 40 : 16) << 10;
  }
}
