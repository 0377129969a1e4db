package io.raftlessons.replication.sim;

import io.raftlessons.replication.Applied;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated server as its clients see it. The server can belong to any lesson. */
public interface SimServer {
  /** Proposes a command. */
  CompletableFuture<Applied> apply(byte[] command);

  /** Returns an index for a linearizable read. */
  CompletableFuture<Long> readIndex();

  /** Runs a query on the state machine as a linearizable read. */
  <T extends @Nullable Object> CompletableFuture<T> read(Supplier<T> query);
}
