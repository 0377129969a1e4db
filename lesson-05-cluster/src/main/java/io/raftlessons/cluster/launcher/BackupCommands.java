package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.backup.BackupFile;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for snapshots in S3 and for backup files. */
final class BackupCommands extends BaseCommand {
  /** Taking a snapshot may take long, because the state may be large and the disk slow. */
  private static final Duration SNAPSHOT_LIMIT = Duration.ofMinutes(1);

  @Command(
      description = {
        "Makes the leader take a snapshot now, and upload it to S3.",
        "By default, S3 keeps the last three such snapshots for at least a week."
      })
  void snapshot() {
    report(cluster().snapshot(SNAPSHOT_LIMIT));
  }

  @Command(
      description =
          "Shows the snapshots in S3, with their ages and why they are kept. The cluster may be running, stopped or lost.")
  void snapshots(
      @Option(
              names = "--check",
              description = "Instead, test whether the S3 store can be used for snapshots.")
          boolean check) {
    ClusterConfig config = StoreSettings.withThoseOfLauncher(config(), this::printProgress);
    if (check) {
      check(config);
      return;
    }
    try {
      BucketAccess.during(config, directory(), () -> list(config));
    } catch (IOException e) {
      throw new CommandException("cannot list the snapshots: " + LocalFiles.reason(e), e);
    }
  }

  private void list(ClusterConfig config) throws IOException {
    try (S3SnapshotStore store = S3SnapshotStore.ofLostCluster(config)) {
      out().print(SnapshotTables.ofOwner(store) + SnapshotTables.ofFormerOwners(store));
    }
  }

  private void check(ClusterConfig config) {
    String destination =
        config.snapshotDestination().map(found -> found + " at " + config.s3Endpoint()).orElse("");
    try {
      BucketAccess.during(
          config,
          directory(),
          () -> S3SnapshotStore.test(config, passed -> out().println("ok: " + passed)));
      out().printf("%s can store the snapshots%n", destination);
    } catch (IOException e) {
      throw new CommandException(
          destination + " does not meet the requirements for snapshots: " + LocalFiles.reason(e),
          e);
    }
  }

  @Command(
      description = {
        "Writes the current state of the cluster to a file.",
        "'cluster restore' creates a new cluster from it."
      })
  void backup(
      @Parameters(paramLabel = "FILE", description = "The file to write. It must not exist yet.")
          Path file) {
    if (LocalFiles.exists(file)) {
      throw new CommandException(file + " already exists: choose another name");
    }
    Path parent = file.toAbsolutePath().getParent();
    if (parent == null || !Files.isDirectory(parent)) {
      throw new CommandException(parent + " is not a directory");
    }
    try {
      SnapshotMeta meta = BackupFile.create(file, cluster()::backup);
      out()
          .printf(
              Locale.ROOT,
              "%s is a backup of the cluster up to index %d: %d bytes of state%n",
              file,
              meta.getIndex(),
              meta.getSize());
    } catch (IOException e) {
      throw new CommandException("no backup was made: " + LocalFiles.reason(e), e);
    }
  }
}
