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
  /** Returns the state as the server has saved it, with the log that follows the snapshot. */
  public Saved afterSnapshot() {
    List<Entry> log = whole.log();
    return new Saved(
        whole.currentTerm(), whole.votedFor(), log.subList(snapshot.index(), log.size()));
  }
}
