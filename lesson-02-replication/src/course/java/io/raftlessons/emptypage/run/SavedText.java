package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import java.util.ArrayList;
import java.util.List;

/** Describes the saved state of a server for the command {@code saved}. */
final class SavedText {
  private static final int MAX_ENTRIES = 20;

  private SavedText() {}

  /** Returns sentences without their subject, which is the name of the server. */
  static List<String> of(SavedState state) {
    Saved saved = state.saved();
    Snapshot snapshot = state.snapshot();
    String vote =
        saved.votedFor() == RaftServer.NOBODY
            ? "no vote"
            : "a vote for " + Servers.name(saved.votedFor());
    int size = saved.log().size();
    List<String> lines = new ArrayList<>();
    lines.add(
        "has saved term %s, %s, and a log of length %s".formatted(saved.currentTerm(), vote, size));
    if (snapshot.index() > 0) {
      lines.add(
          "has a snapshot of %s characters, up to entry %s of term %s"
              .formatted(snapshot.state().length(), snapshot.index(), snapshot.term()));
    }
    for (int i = Math.max(0, size - MAX_ENTRIES); i < size; i++) {
      lines.add(
          "has entry "
              + (snapshot.index() + i + 1)
              + ": "
              + MinorityEntries.describe(saved.log().get(i)));
    }
    return lines;
  }
}
