package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.replica.StateMachine;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.concurrent.CompletableFuture;

/** The state machine of one server, and its waiting clients. One thread calls all methods. */
public interface Service extends StateMachine {
  /** The limit of the state in lesson 4. Lesson 5 has its own quota. */
  int MAX_STATE_CHARS = 1_000_000;

  Answer STATE_FULL =
      new Answer(
          507,
          "the store has reached its limit of "
              + MAX_STATE_CHARS
              + " characters, because a snapshot must fit into one message. DELETE some keys. To begin with an empty"
              + " store, quit and run the command again with --fresh");

  /** Completes the answer when the request is done. Retries until the answer is complete. */
  void submit(Request request, CallOptions options, CompletableFuture<Answer> answer);

  /** Lets one of Raft's ticks pass, even while Raft gets none. */
  default void tick() {}

  /** Repeats the open requests. The server calls this method every 100 ms. */
  void retry();
}
