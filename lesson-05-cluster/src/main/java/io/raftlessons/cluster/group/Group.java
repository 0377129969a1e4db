package io.raftlessons.cluster.group;

import io.raftlessons.cluster.config.Reads;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated log and state machine as the services see them. Services append commands or run
 * read-only queries; they do not need to know that one Raft group does the work. Thread-safe.
 */
public interface Group {
  /**
   * Appends the command to the leader's log, even if this node is a follower. Completes with the
   * state machine's result. Makes one attempt: the caller decides whether to retry. The future may
   * complete on any thread, and fails only with a {@link CallException}.
   *
   * <p>The attempt fails as soon as the command or its answer is known to be lost. So the caller
   * passes all the time that it has, and needs no timer to repeat the command.
   *
   * @param command slightly more than 1 MiB at most; larger commands may be refused
   * @param timeoutNanos time after which the attempt fails with an unknown outcome
   */
  CompletableFuture<byte[]> append(byte[] command, long timeoutNanos);

  /**
   * Runs a read-only query against the state machine. Appends nothing to the log and makes one
   * attempt.
   *
   * @param query slightly more than 1 MiB at most
   * @param reads which writes the query must see
   * @param timeoutNanos time after which the attempt fails
   */
  CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos);
}
