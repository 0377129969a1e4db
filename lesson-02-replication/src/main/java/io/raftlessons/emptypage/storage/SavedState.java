package io.raftlessons.emptypage.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.snapshotfile.SnapshotFile;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.Storage.Stored;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Keeps the storage and the snapshot file consistent. After an exception, the server must stop. */
public final class SavedState {
  public static final Snapshot NO_SNAPSHOT = new Snapshot(0, 0, Set.of(0, 1, 2), "");

  private final Storage storage;
  private final SnapshotFile file;
  private Saved saved;
  private Snapshot snapshot;

  /** Loads both files and finishes an interrupted save. */
  public SavedState(Storage storage, SnapshotFile file) throws IOException {
    this.storage = storage;
    this.file = file;
    Optional<Stored> loaded = storage.load();
    Optional<Snapshot> read = file.read().map(SavedState::decode);
    Stored stored = loaded.orElse(new Stored(0, new Saved(0, RaftServer.NOBODY, List.of())));
    saved = stored.saved();
    snapshot = read.orElse(NO_SNAPSHOT);
    int index = snapshot.index();
    if (loaded.isEmpty() && read.isPresent()) {
      throw new IOException("term, vote and log are missing, although a snapshot file exists");
    } else if (index < stored.snapshotIndex()) {
      throw new IOException("the snapshot up to entry " + stored.snapshotIndex() + " is missing");
    } else if (index > stored.snapshotIndex()) {
      // Figure 13, steps 6 and 7: later entries stay only if the log agrees with the snapshot.
      boolean agrees = stored.has(index) && stored.entry(index).term() == snapshot.term();
      List<Entry> rest = saved.log().stream().skip(index - stored.snapshotIndex()).toList();
      saved = new Saved(saved.currentTerm(), saved.votedFor(), agrees ? rest : List.of());
    }
    if (read.isEmpty() || index > stored.snapshotIndex()) {
      writeBoth(stored); // A killed process may have left a snapshot that is not durable yet.
    }
  }

  public Saved saved() {
    return saved;
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  /** Saves both. A crash leaves the old snapshot or the new one, with a log that continues it. */
  public void save(Saved next, Snapshot nextSnapshot) throws IOException {
    Saved withOldLog = new Saved(next.currentTerm(), next.votedFor(), saved.log());
    Snapshot old = snapshot;
    saved = next;
    snapshot = nextSnapshot;
    if (snapshot.equals(old)) {
      storage.save(new Stored(snapshot.index(), saved));
    } else {
      writeBoth(new Stored(old.index(), withOldLog));
    }
  }

  private void writeBoth(Stored withOldLog) throws IOException {
    storage.save(withOldLog); // The saved term must never be older than the snapshot's term.
    file.write(encode(snapshot), () -> storage.save(new Stored(snapshot.index(), saved)));
  }

  public static byte[] encode(Snapshot snapshot) {
    String head = snapshot.index() + "\n" + snapshot.term() + "\n";
    return (head + Voters.command(snapshot.voters()) + "\n" + snapshot.state()).getBytes(UTF_8);
  }

  public static Snapshot decode(byte[] bytes) {
    String[] lines = new String(bytes, UTF_8).split("\n", 4);
    int index = Integer.parseInt(lines[0]);
    return new Snapshot(index, Integer.parseInt(lines[1]), Voters.in(lines[2]), lines[3]);
  }
}
