package io.raftlessons.emptypage.store;

import io.raftlessons.emptypage.snapshots.SnapshotServer;

/**
 * A server that confirms reads without an entry (ReadIndex, thesis 6.4). Its constructor takes a
 * {@link ReadOutside}. A store that reads through the log does not need this interface.
 */
public interface ReadServer extends SnapshotServer {
  /** Starts a read. Only a leader receives this call. Clocks may run at any speed. */
  void read(int id);

  void receive(int from, Probe message);

  interface ReadOutside extends SnapshotOutside {
    void send(int to, Probe message);

    /** Reports that this server has applied all that was committed when the read started. */
    void readable(int id);
  }

  /** A leader's question whether it still leads, or the reply. You choose the round's number. */
  record Probe(int term, int round, boolean isReply) {}
}
