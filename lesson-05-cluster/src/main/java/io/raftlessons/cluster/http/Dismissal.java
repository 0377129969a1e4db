package io.raftlessons.cluster.http;

/** Ends the wait of a client with an error, so that another client can have its connection. */
public interface Dismissal {
  /** Starts to answer the client, unless it already has an answer. Must not block. */
  void dismiss(int status, String reason);
}
