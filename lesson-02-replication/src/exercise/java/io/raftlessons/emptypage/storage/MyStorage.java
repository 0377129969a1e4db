package io.raftlessons.emptypage.storage;

import java.io.IOException;
import java.util.Optional;
import org.mapdb.DB;

/** Your storage of term, vote and log (chapter 7). Test it with {@code ./lab storage}. */
public final class MyStorage implements Storage {
  public MyStorage(DB db) {
    throw new UnsupportedOperationException("not written yet");
  }

  @Override
  public Optional<Stored> load() throws IOException {
    return Optional.empty();
  }

  @Override
  public void save(Stored next) {}
}
