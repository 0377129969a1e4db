package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;

/**
 * Keeps the state of a workflow although the output that it belongs to may be evicted. {@link
 * WorkflowRetention} decides what happens at the end.
 *
 * @param expires the log time until which the state stays, in milliseconds; at least 1
 * @param run the bytes of the id of the workflow's finished run; empty if the workflow has not run
 */
public record Retention(long expires, ByteString run) {
  static Retention ofRun(long expires, String run) {
    return new Retention(expires, InvocationIds.toBytes(run));
  }

  /** Returns the retention of promises that were completed before the run of their workflow. */
  static Retention ofEarlyPromises(long expires) {
    return new Retention(expires, ByteString.EMPTY);
  }
}
