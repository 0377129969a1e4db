package io.raftlessons.emptypage.storage;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.mapdb.DB;

/** A right storage whose format differs from ours: it keeps the log backwards. */
public class ReversedStorage implements Storage {
  private final Storage ours;

  public ReversedStorage(DB db) {
    ours = new PlainStorage(db);
  }

  @Override
  public Optional<Stored> load() throws IOException {
    return ours.load().map(ReversedStorage::reversed);
  }

  @Override
  public void save(Stored stored) {
    ours.save(reversed(stored));
  }

  private static Stored reversed(Stored stored) {
    Saved saved = stored.saved();
    List<Entry> log = new ArrayList<>(saved.log());
    Collections.reverse(log);
    return new Stored(
        stored.snapshotIndex(), new Saved(saved.currentTerm(), saved.votedFor(), log));
  }
}
