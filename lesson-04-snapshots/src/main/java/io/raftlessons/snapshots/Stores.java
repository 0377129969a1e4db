package io.raftlessons.snapshots;

import static java.util.Objects.requireNonNull;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.ConfigurationHistory;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.replication.CommandRun;
import io.raftlessons.replication.LogReads;
import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The open stores of a server that is not running. The methods may block. */
record Stores(LogStore log, StableStore stable, SnapshotStore snapshots) {
  private static final long READ_BYTES = 1 << 20;

  /**
   * Opens the stores of a server, and refuses those of another server or cluster.
   *
   * @param owned receives everything that must be closed
   */
  static Stores open(StoreProvider provider, RaftConfig config, OwnedResources owned)
      throws IOException {
    LogStore log = requireNonNull(provider.openLogStore(), "openLogStore returned null");
    owned.add(log);
    StableStore stable =
        requireNonNull(provider.openStableStore(), "openStableStore returned null");
    owned.add(stable);
    SnapshotStore snapshots =
        requireNonNull(provider.openSnapshotStore(), "openSnapshotStore returned null");
    if (snapshots instanceof AutoCloseable closeable) {
      owned.add(closeable);
    }
    Stores stores = checked(log, stable, snapshots);
    StoreIdentity.require(stores, stable.load(), config);
    return stores;
  }

  /** Returns the stores with a {@link CheckedStableStore}, unless the stable store is our own. */
  static Stores checked(LogStore log, StableStore stable, SnapshotStore snapshots) {
    boolean isOurs = stable instanceof FileStableStore;
    return new Stores(log, isOurs ? stable : new CheckedStableStore(stable), snapshots);
  }

  boolean hasState() throws IOException {
    return Raft.hasExistingState(stable, log, snapshots);
  }

  /** Appends the configuration of a recovery; see {@link Raft#recoverCluster}. */
  void recover(Configuration configuration) throws IOException {
    Restart restart = Restart.newest(snapshots);
    restart.align(log);
    restart.enterTerm(stable);
    MembershipNode.recoverCluster(stable, log, restart.start(), configuration);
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
      if (commands.isPresent()) {
        next = commands.get().lastIndex() + 1;
      } else {
        List<Entry> entries = LogReads.read(log, next, READ_BYTES);
        entries.forEach(history::load);
        next += entries.size();
      }
    }
    return history.latest();
  }
}
