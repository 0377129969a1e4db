package io.raftlessons.emptypage.snapshots;

import io.raftlessons.emptypage.members.MemberServer;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * A server that shortens its log (Figure 13). Its constructor has the parameters {@code (int me,
 * int servers, Saved saved, Snapshot snapshot, SnapshotOutside outside)}.
 */
public interface SnapshotServer extends MemberServer {
  /** Replaces the entries up to an applied index by their state. The call may come late. */
  void compact(int index, String state);

  /** Handles a snapshot. The answer is an AppendEntriesReply that confirms the snapshot's index. */
  void receive(int from, InstallSnapshot message);

  interface SnapshotOutside extends Outside {
    void send(int to, InstallSnapshot message);

    /** Saves both atomically. The saved log begins after the last saved snapshot. */
    void save(Saved state, Snapshot snapshot);

    /** Replaces the state machine, which then needs the next index. Each start does this, too. */
    void restore(Snapshot snapshot);
  }

  /** The voters and the state after an entry. A new server has 0:0, the first voters and "". */
  record Snapshot(int index, int term, Set<Integer> voters, String state) {
    public Snapshot {
      voters = Collections.unmodifiableSet(new TreeSet<>(voters));
    }
  }

  record InstallSnapshot(int term, Snapshot snapshot) {}
}
