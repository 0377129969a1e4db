package io.raftlessons.emptypage.server;

/**
 * The application that a {@link Server} replicates. Calls never overlap.
 *
 * @deprecated use {@link io.raftlessons.emptypage.replica.StateMachine}
 */
@Deprecated
public interface StateMachine {
  /** The size of the state above which writes are refused, because a snapshot is one packet. */
  int MAX_STATE_CHARS = 1_000_000;

  /** Handles a text that a state machine has sent with {@link Server#sendText}. */
  void receive(int from, String text);

  /** Applies the command of any committed entry, also of a no-op or a configuration. */
  void apply(String command);

  void readable(int id);

  String snapshot();

  void restore(String snapshot);
}
