package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.partition.ChainRecovery;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.SegmentedLogStore;
import io.raftlessons.runtime.DataDirectory;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.ThreadEventLoop;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotBootstrap;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Opens the data of a node that is not running. The methods block. Must be closed before the node
 * starts.
 */
public final class StoppedNode implements AutoCloseable {
  private static final int READ_BYTES = 1 << 20;

  /**
   * The last entry of a log.
   *
   * @param voters addresses of the voters in the newest configuration, by their ids
   */
  public record LogEnd(long index, long term, SortedMap<String, String> voters) {}

  private final String name;
  private final RealDisk disk;
  private final Resources open = new Resources();
  private final FileStableStore stable;
  private final SegmentedLogStore log;
  private final FileSnapshotStore snapshots;

  /**
   * @param parent contains the directory of the node, which is created if it is missing
   * @throws IOException if the data cannot be read, or another process uses it; the message says
   *     which
   */
  public StoppedNode(Path parent, ClusterIdentity cluster, int number) throws IOException {
    name = ClusterConfig.nodeName(number);
    disk = new RealDisk(parent.resolve(name));
    open.add(DataDirectory.open(disk, "", cluster.fingerprint(), name));
    try {
      snapshots =
          FileSnapshotStore.open(
              disk, System::currentTimeMillis, FileSnapshotStore.Options.defaults(""));
      stable = open.add(new FileStableStore(disk, ""));
      log =
          open.add(
              SegmentedLogStore.open(
                  disk,
                  open.add(new ThreadEventLoop(name + "-prealloc")),
                  SegmentedLogStore.Options.defaults(Node.LOG)));
    } catch (IOException | RuntimeException e) {
      open.close();
      throw e;
    }
  }

  /** Gives a node without data the first configuration of a new cluster. */
  public void bootstrap(Configuration first) throws IOException {
    Raft.bootstrapCluster(stable, log, snapshots, first);
  }

  /** Also gives it the state of another cluster, see {@link SnapshotBootstrap}. */
  public void bootstrap(Configuration first, SnapshotSource from) throws IOException {
    SnapshotBootstrap.bootstrap(stable, log, snapshots, first, from);
  }

  /**
   * Returns the last entry of the log, or the end of the newest snapshot if the log does not go
   * beyond it. Index and term are 0 if there is neither.
   */
  public LogEnd logEnd() throws IOException {
    SortedMap<String, String> voters = new TreeMap<>();
    for (Server server : latestConfiguration().getServersList()) {
      if (server.getSuffrage() == Server.Suffrage.VOTER) {
        voters.put(server.getId(), server.getAddress());
      }
    }
    List<SnapshotMeta> kept = snapshots.list();
    long last = log.lastIndex();
    if (!kept.isEmpty() && kept.get(0).getIndex() >= last) {
      return new LogEnd(kept.get(0).getIndex(), kept.get(0).getTerm(), voters);
    }
    long term = last == 0 ? 0 : log.read(last, READ_BYTES).get(0).getTerm();
    return new LogEnd(last, term, voters);
  }

  private Configuration latestConfiguration() throws IOException {
    return Raft.getConfiguration(stable, log, snapshots).latest();
  }

  /**
   * Makes this node the only member of the cluster, see {@link Raft#recoverCluster}.
   *
   * @throws IllegalStateException if the node is not a member of the cluster
   */
  public void recoverAlone() throws IOException {
    Server self = Configurations.find(latestConfiguration(), name);
    if (self == null) {
      throw new IllegalStateException(name + " does not belong to the cluster");
    }
    Server alone = Configurations.voter(name, self.getAddress());
    ChainRecovery.request(disk); // First, because a repeated recovery does not get this far.
    Raft.recoverCluster(
        stable, log, snapshots, Configuration.newBuilder().addServers(alone).build());
  }

  @Override
  public void close() {
    open.close();
  }
}
