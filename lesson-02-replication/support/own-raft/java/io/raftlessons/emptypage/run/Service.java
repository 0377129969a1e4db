package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.server.StateMachine;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** The state machine of one server, and its waiting clients. One thread calls all methods. */
public interface Service extends StateMachine {
  /** The size of the state above which writes are refused, because a snapshot is one message. */
  int MAX_STATE_CHARS = 1_000_000;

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

  /** The server around a service. */
  interface Host {
    int me();

    /** Returns the length of a tick, as a multiple of 10 ms. */
    int slowdown();

    /** Returns the sender of the last AppendEntries; empty if that message is old. */
    OptionalInt leaderHint();

    /**
     * Sends a message at most once. A message to this server arrives after the current call has
     * returned. Returns false, and sends nothing, if the server is known not to run.
     */
    boolean send(int server, String text);

    /** Returns the term in which this server leads, or 0 if it does not lead. */
    int leaderTerm();

    /** Returns the index of the last entry that this server has saved or applied. */
    int lastIndex();

    /** Proposes a command after the current call has returned, if this server leads then. */
    void propose(String command);

    /** Starts a read, like {@link #propose}. */
    void read(int id);

    /** Sends a message to all other servers, because Raft does not say which one leads. */
    void broadcast(String text);
  }
}
