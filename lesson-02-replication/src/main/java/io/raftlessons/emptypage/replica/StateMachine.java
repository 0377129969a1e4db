package io.raftlessons.emptypage.replica;

import com.google.protobuf.ByteString;

/** The application that a {@link RaftReplica} replicates. Calls never overlap. */
public interface StateMachine {
  /** Applies the command of any committed entry, also of a no-op or a configuration. */
  void apply(String command);

  /** Reports that a {@link RaftReplica#read} may be answered. The call may never come. */
  void readable(int id);

  /** Handles a message that a server's state machine has sent with {@link RaftReplica#send}. */
  void receive(int from, ByteString payload);

  String snapshot();

  void restore(String snapshot);
}
