package io.raftlessons.snapshots;

import io.raftlessons.membership.ConfigurationHistory;
import io.raftlessons.replication.CommandRun;
import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The open stores of a server that is not running. The methods may block. */
record Stores(LogStore log, StableStore stable, SnapshotStore snapshots) {
  private static final long READ_BYTES = 1 << 20;

  boolean hasState() throws IOException {
    return Raft.hasExistingState(stable, log, snapshots);
  }

  /**
   * Returns the newest configuration; an empty one if there is none. Unlike {@link
   * Raft#getConfiguration(StableStore, LogStore, SnapshotStore)}, this method verifies nothing and
   * reads as little as possible, because the start that follows reads the stores again.
   */
  Configuration latestConfiguration() throws IOException {
    ConfigurationHistory history = new ConfigurationHistory();
    Restart start = new Restart(snapshots.list().stream().findFirst(), List.of());
    start.loadInto(history);
    long next = Math.max(log.firstIndex(), start.start().index() + 1);
    while (next <= log.lastIndex()) {
      Optional<CommandRun> commands = log.commandRunAt(next);
      next = 1 + (commands.isPresent() ? commands.get().lastIndex() : load(next, history));
    }
    return history.latest();
  }

  /** Passes some entries to the history, and returns the index of the last one. */
  private long load(long from, ConfigurationHistory history) throws IOException {
    List<Entry> entries = log.read(from, READ_BYTES);
    if (entries.isEmpty()) {
      throw new IOException(
          "the LogStore has returned no entry for index "
              + from
              + ". Its read must return at least one entry, or throw");
    }
    entries.forEach(history::load);
    return from + entries.size() - 1;
  }
}
