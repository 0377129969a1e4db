package io.raftlessons.replication;

import io.raftlessons.runtime.Internal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The callbacks executor of a server that runs only while a test drives it. A {@link ServerFuture}
 * with such an executor refuses to block, because the test would wait for itself.
 *
 * @hidden
 */
@Internal
public interface SimulatedCallbacks extends Executor {
  /** Notes a new future of the server, or one that is derived from such a future. */
  void created(CompletableFuture<?> future);

  /** Returns the message for a caller that tries to block on an open future. */
  String adviceOnWaiting();
}
