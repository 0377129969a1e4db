package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;

/**
 * A message on its way.
 *
 * @param cause the id of the move in which the message was sent. It identifies the message even
 *     after other moves are removed
 * @param nth how many messages that move had sent to the same server before
 * @param message a {@code Message}, an {@code InstallSnapshot} or a {@code Probe}
 */
record Sent(int cause, int nth, int from, int to, Object message) implements Move.Detail {
  int term() {
    return Messages.term(message);
  }

  /** Returns whether the message is AppendEntries or InstallSnapshot. Both have the same reply. */
  boolean carriesLog() {
    return message instanceof AppendEntries || message instanceof InstallSnapshot;
  }

  String inWords() {
    return Words.server(to) + " < " + Words.server(from) + "  " + Words.message(message);
  }
}
