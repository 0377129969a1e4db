package io.raftlessons.emptypage.replica;

import com.google.protobuf.ByteString;

/** The application that a {@link Replica} replicates. Calls never overlap. */
public interface StateMachine {
  /** Applies the command of any committed entry, also of a no-op or a configuration. */
  void apply(String command);

  /** Reports that a {@link Replica#read} may be answered. The call may never come. */
  void readable(int id);

  /** Handles a message that a server's state machine has sent with {@link Replica#send}. */
  void receive(int from, ByteString payload);

  String snapshot();

  void restore(String snapshot);
}
