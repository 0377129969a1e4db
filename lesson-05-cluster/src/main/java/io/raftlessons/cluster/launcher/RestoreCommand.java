package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.backup.BackupFile;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.SnapshotDestination;
import io.raftlessons.cluster.node.Restoration;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command that creates a cluster from a snapshot of another one. */
final class RestoreCommand extends BaseCommand {
  /** The source of the new cluster's state. */
  private static final class From {
    @Parameters(paramLabel = "FILE", description = "A file that 'cluster backup' wrote.")
    private @Nullable Path file;

    @Option(
        names = "--from-s3",
        description =
            "Use a snapshot in the destination, and take the destination over: nodes that remain"
                + " of the old cluster can no longer write there. Its last snapshots are kept.")
    private boolean s3;

    @Option(
        names = "--from",
        paramLabel = "s3://BUCKET/PREFIX",
        description =
            "Use a snapshot below this prefix, and change nothing there. A read-only key is enough."
                + " Use this form for a drill.")
    private @Nullable String source;
  }

  @Command(
      description = {
        "Creates a new cluster from a backup or from a snapshot in S3. Start it with 'cluster up'.",
        "With --node-name, the new cluster has only this node. Start it with 'cluster node'.",
        "The data directory must not contain a cluster. Writes that the old cluster made after the"
            + " backup are lost. The new cluster has new data files and ignores messages from the"
            + " old one."
      })
  void restore(
      @ArgGroup(multiplicity = "1") From from,
      @Option(
              names = "--snapshot",
              paramLabel = "ID",
              description =
                  "A snapshot that 'cluster snapshots' lists. The default is the newest undamaged one.")
          Optional<String> snapshot) {
    ClusterDirectory directory = directory();
    requireEmpty(directory);
    try {
      Path file = from.file;
      String source = from.source;
      if (source != null) {
        copy(directory, source, snapshot);
      } else if (from.s3 || file == null) {
        takeOver(directory, snapshot);
      } else if (snapshot.isPresent()) {
        throw new CommandException("a file contains only one snapshot: leave out --snapshot");
      } else {
        fromFile(directory, file);
      }
    } catch (IOException e) {
      throw new CommandException("nothing was restored: " + LocalFiles.reason(e), e);
    }
    out()
        .println(
            "warning: the new cluster continues unfinished calls and timers at the registered addresses of the services. In a drill, start it where it cannot reach them");
  }

  private void fromFile(ClusterDirectory directory, Path file) throws IOException {
    try (BackupFile backup = BackupFile.open(file)) {
      ClusterConfig config = config();
      restore(
          directory,
          (identity, nodes) -> {
            new Restoration(config, identity).makeNodes(nodes, backup);
            return backup.index();
          },
          backup.cluster().name());
    }
    explainUploads();
  }

  private void copy(ClusterDirectory directory, String source, Optional<String> snapshot)
      throws IOException {
    if (SnapshotDestination.parse(source).isEmpty()) {
      throw new CommandException(
          "--from is '" + source + "', but it must be " + SnapshotDestination.SYNTAX);
    }
    ClusterConfig config =
        ConfigLoader.load(
            Map.of(Settings.SNAPSHOT_DESTINATION.name(), source), config().environment());
    BucketAccess.during(
        config,
        directory,
        () -> {
          try (S3SnapshotStore store = S3SnapshotStore.ofLostCluster(config)) {
            restore(
                directory,
                (identity, nodes) ->
                    new Restoration(config, identity).makeNodes(nodes, store, snapshot).getIndex(),
                oldName(store, snapshot));
          }
        });
    explainUploads();
  }

  private void explainUploads() {
    out()
        .printf(
            "nothing was changed in S3. The new cluster cannot upload to the old one's prefix: start it with a %s of its own, or 'none'%n",
            Settings.SNAPSHOT_DESTINATION.name());
  }

  private void takeOver(ClusterDirectory directory, Optional<String> snapshot) throws IOException {
    ClusterConfig config = config();
    BucketAccess.during(
        config,
        directory,
        () -> {
          try (S3SnapshotStore store = S3SnapshotStore.ofLostCluster(config)) {
            requireWritable(store);
            restore(
                directory,
                (identity, nodes) ->
                    new Restoration(config, identity).takeOver(nodes, store, snapshot).getIndex(),
                oldName(store, snapshot));
            out()
                .printf(
                    "the new cluster has taken over %s: %s can no longer upload there%n",
                    store, store.owner());
          }
          printFormerSnapshots(config);
        });
  }

  /** Fails before the download if the takeover would fail after it. */
  private static void requireWritable(S3SnapshotStore store) throws IOException {
    try {
      store.check();
    } catch (IOException e) {
      throw new IOException(
          "%s. --from-s3 writes to the store; '--from %s' only reads"
              .formatted(LocalFiles.reason(e), store),
          e);
    }
  }

  /** Only warns of a failure, because the restore is complete. */
  private void printFormerSnapshots(ClusterConfig config) {
    try (S3SnapshotStore store = S3SnapshotStore.ofLostCluster(config)) {
      out().println(SnapshotTables.ofFormerOwners(store));
    } catch (IOException e) {
      printProgress(
          "warning: cannot list the kept snapshots: "
              + LocalFiles.reason(e)
              + ". Try 'cluster snapshots'");
    }
  }

  /** Returns the name of the cluster whose state is restored. */
  private static String oldName(S3SnapshotStore store, Optional<String> snapshot)
      throws IOException {
    return store.ofFormerOwners().stream()
        .filter(former -> snapshot.equals(Optional.of(former.id())))
        .map(former -> former.owner().clusterName())
        .findFirst()
        .orElse(store.owner().clusterName());
  }

  private void restore(ClusterDirectory directory, ClusterDirectory.NodeMaker maker, String oldName)
      throws IOException {
    ClusterConfig config = config();
    directory.create();
    long index;
    Closeable lock = directory.lock();
    try {
      requireEmpty(directory);
      ClusterIdentity identity = ClusterIdentity.create(config.clusterName()).afterBootstrap();
      index = directory.restore(identity, maker);
    } finally {
      lock.close();
    }
    String name = config.clusterName();
    out()
        .printf(
            Locale.ROOT,
            "restored cluster %s up to index %d into %s; 'cluster %s' starts it%n",
            name.equals(oldName) ? name : oldName + ", now called " + name,
            index,
            directory.root(),
            config.onlyNode().isPresent() ? "node" : "up");
  }

  private static void requireEmpty(ClusterDirectory directory) {
    if (directory.hasCluster()) {
      throw new CommandException(
          "%s contains a cluster, and its data is not overwritten: choose another directory with --data, or move cluster.json and the directories of the nodes away"
              .formatted(directory.root()));
    }
    if (!directory.nodes().isEmpty()) {
      throw new CommandException(
          "%s contains the data of %s, which is not overwritten: choose another directory with --data, or move the data away"
              .formatted(directory.root(), ClusterConfig.nodeName(directory.nodes().get(0))));
    }
  }
}
