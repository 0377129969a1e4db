package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.backup.BackupFile;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.node.Restoration;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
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
            "Use the newest snapshot in S3. The new cluster then owns that destination: nodes that remain"
                + " of the old cluster can no longer write there.")
    private boolean s3;
  }

  @Command(
      description = {
        "Creates a new cluster from a backup or from a snapshot in S3. Start it with 'cluster up'.",
        "With --node-name, the new cluster has only this node. Start it with 'cluster node'.",
        "The data directory must not contain a cluster. Writes that the old cluster made after the"
            + " backup are lost. The new cluster has new data files and ignores messages from the"
            + " old one."
      })
  void restore(@ArgGroup(multiplicity = "1") From from) {
    ClusterDirectory directory = directory();
    requireEmpty(directory);
    try {
      Path file = from.file;
      if (from.s3 || file == null) {
        fromS3(directory);
      } else {
        fromFile(directory, file);
      }
    } catch (IOException e) {
      throw new CommandException("nothing was restored: " + LocalFiles.reason(e), e);
    }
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
  }

  private void fromS3(ClusterDirectory directory) throws IOException {
    ClusterConfig config = config();
    BucketAccess.during(
        config,
        directory,
        () -> {
          try (S3SnapshotStore store = S3SnapshotStore.ofLostCluster(config)) {
            restore(
                directory,
                (identity, nodes) -> new Restoration(config, identity).makeNodes(nodes, store),
                store.owner().clusterName());
          }
        });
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
