package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import java.util.List;

/** Treats a {@link Message}, an {@link InstallSnapshot} and a {@link Probe} alike. */
public final class Messages {
  private Messages() {}

  public static int term(Object message) {
    if (message instanceof InstallSnapshot request) {
      return request.term();
    }
    return message instanceof Probe probe ? probe.term() : ((Message) message).term();
  }

  /** Returns whether only a leader sends such a message. */
  public static boolean isFromLeader(Object message) {
    return message instanceof AppendEntries
        || message instanceof InstallSnapshot
        || (message instanceof Probe probe && !probe.isReply());
  }

  /**
   * Returns the message of Figure 2 that says as much, so that the rules need to know no others. A
   * snapshot carries the entries that it covers. A probe and its reply carry only their term.
   */
  static Message asFigure2(Object message, List<Entry> committed) {
    if (message instanceof InstallSnapshot request) {
      int index = request.snapshot().index();
      return new AppendEntries(request.term(), 0, 0, committed.subList(0, index), index);
    } else if (message instanceof Probe probe) {
      return probe.isReply()
          ? new AppendEntriesReply(probe.term(), false, 0, 0, 0, 0)
          : new AppendEntries(probe.term(), 0, 0, List.of(), 0);
    }
    return (Message) message;
  }
}
