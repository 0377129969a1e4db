package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import java.util.List;

/**
 * All that a server has saved.
 *
 * @param whole the state with a log that begins at index 1. The applied entries stand in for the
 *     snapshot, so that the rules of the stages 1 to 4 need not know of snapshots
 * @param voters the newest configuration in the snapshot and the log, as bits
 */
public record Disk(Saved whole, Snapshot snapshot, int voters) {
  /** Returns whether this disk has all entries of an earlier one, in its log or its snapshot. */
  boolean hasEntriesOf(Disk before) {
    int last = before.whole.log().size() - 1;
    return last < whole.log().size()
        && (last < 0 || whole.log().get(last).term() == before.whole.log().get(last).term());
  }

  /** Returns the state as the server has saved it, with the log that follows the snapshot. */
  public Saved afterSnapshot() {
    List<Entry> log = whole.log();
    return new Saved(
        whole.currentTerm(), whole.votedFor(), log.subList(snapshot.index(), log.size()));
  }
}
