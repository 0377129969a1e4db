package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.server.StateMachine;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.concurrent.CompletableFuture;

/** The state machine of one server, and its waiting clients. One thread calls all methods. */
public interface Service extends StateMachine {
  Answer STATE_FULL =
      new Answer(
          507,
          "the store has reached its limit of "
              + MAX_STATE_CHARS
              + " characters, because a snapshot must fit into one message. To begin with an empty"
              + " store, quit and run the command again with --fresh");

  /** Completes the answer when the request is done. Retries until the answer is complete. */
  void submit(Request request, CallOptions options, CompletableFuture<Answer> answer);

  /** Lets one of Raft's ticks pass, even while Raft gets none. */
  default void tick() {}

  /** Repeats the open requests. The server calls this method every 100 ms. */
  void retry();
}
