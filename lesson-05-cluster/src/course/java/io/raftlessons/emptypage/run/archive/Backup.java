package io.raftlessons.emptypage.run.archive;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.ClusterData;
import io.raftlessons.emptypage.run.Finale;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.HttpCalls;
import io.raftlessons.emptypage.run.LocalCluster;
import io.raftlessons.emptypage.run.SnapshotText;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Publishes the newest snapshot of the servers every second, and rebuilds a cluster from S3. It
 * runs in the console's process, so Raft never waits for S3. One thread does all work on the
 * bucket, so no snapshot of the old servers is published after a restore.
 */
public final class Backup implements Finale.Uploads {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(20);
  private static final int CLOSE_SECONDS = 10;

  private interface Work {
    void run() throws IOException;
  }

  private final ArchiveFolders archive;
  private final ClusterData data;
  private final LocalCluster cluster;
  private final PrintStream out;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  /** Whether the last upload in the background has failed. Only the first failure is printed. */
  private boolean failing;

  public Backup(ArchiveFolders archive, ClusterData data, LocalCluster cluster, PrintStream out) {
    this.data = data;
    this.archive = archive;
    this.cluster = cluster;
    this.out = out;
  }

  /** Starts the uploads. */
  public void start() {
    Future<?> unused = thread.scheduleWithFixedDelay(this::uploadNewest, 1, 1, TimeUnit.SECONDS);
  }

  @Override
  public void restore() throws IOException, InterruptedException {
    onThread(this::createDirectories);
  }

  private void createDirectories() throws IOException {
    Snapshot snapshot;
    try {
      snapshot = archive.restore();
      if (snapshot.index() < archive.confirmedIndex()) {
        out.printf(
            Locale.ROOT,
            "FAILED: %s has confirmed the snapshot up to index %d, but restores the one up to index"
                + " %d.%nThe writes between them are lost. %s.%n",
            archive.confirmedBy(),
            archive.confirmedIndex(),
            snapshot.index(),
            ArchiveDriver.ADVICE);
      }
      if (snapshot.index() > 0) {
        // The old folder may have parts of a later snapshot, whose index will get another state.
        archive.publishInNewFolder(snapshot);
      }
    } catch (IOException e) {
      throw new UsageException(
          "cannot restore from %s: %s.\nNo server has data, so none starts. To begin with an empty"
                  .formatted(archive.location(), e.getMessage())
              + " store, run the command again with --fresh");
    }
    data.create(snapshot);
    out.println(
        snapshot.index() == 0
            ? "No server has data, and S3 has no snapshot. The store begins empty."
            : "No server has data. The cluster comes back from the snapshot in S3, which goes up to"
                + String.format(
                    Locale.ROOT, " index %d. Any later write is lost.", snapshot.index()));
  }

  @Override
  public void wipe() throws IOException, InterruptedException {
    cluster.requireMajority();
    cluster.requireFreePorts(
        data.voters().stream().filter(name -> !cluster.running().contains(name)).toList());
    // The server that answers the read has applied every confirmed write.
    if (cluster.awaitLeader(ELECTION_TIMEOUT).filter(cluster::read).isEmpty()) {
      throw new UsageException("No leader answers, so nothing was deleted. Type status.");
    }
    onThread(this::replaceDirectories);
    cluster.start(data.wanted());
    if (cluster.awaitLeader(ELECTION_TIMEOUT).isEmpty()) {
      out.println("No leader was elected. Run ./lab raft to find the reason.");
    }
  }

  private void replaceDirectories() throws IOException {
    List<String> running = cluster.running();
    Snapshot newest = SavedState.NO_SNAPSHOT;
    try {
      for (String name : running) {
        Answer answer = requestSnapshot("PUT", name);
        if (answer.status() != 200) {
          throw new IOException(name + " has no snapshot: " + answer.text());
        }
        Snapshot snapshot = SnapshotText.parse(answer.text());
        newest = snapshot.index() > newest.index() ? snapshot : newest;
      }
      if (newest.index() == 0) {
        throw new UsageException("S3 has no snapshot, so nothing was deleted. Put a value first.");
      }
      archive.publish(newest);
    } catch (IOException e) {
      throw new UsageException(
          "The snapshot did not reach S3: " + e.getMessage() + ". Nothing was deleted.");
    }
    out.println(describe());
    running.forEach(cluster::kill);
    data.delete();
    out.println("All servers were killed, and their directories were deleted.");
    createDirectories();
  }

  private Answer requestSnapshot(String method, String server) {
    return cluster
        .url(server)
        .map(url -> HttpCalls.attempt(method, url + HttpApi.SNAPSHOT_PATH, ""))
        .orElse(new Answer(HttpCalls.NO_ANSWER, "the server has stopped"));
  }

  private void uploadNewest() {
    try {
      Optional<String> snapshot =
          cluster
              .withSnapshotAfter(archive.publishedIndex())
              .map(server -> requestSnapshot("GET", server))
              .filter(answer -> answer.status() == 200) // the server may have been killed
              .map(Answer::text);
      Snapshot newest =
          snapshot.isEmpty() ? SavedState.NO_SNAPSHOT : SnapshotText.parse(snapshot.get());
      if (newest.index() > archive.publishedIndex()) {
        archive.publish(newest);
        failing = false;
      }
    } catch (Throwable e) {
      // The executor would hide an uncaught failure, and cancel all later uploads.
      if (!failing && !thread.isShutdown()) {
        String reason = e instanceof IOException ? e.getMessage() : e.toString();
        out.println("Cannot upload a snapshot: " + reason + ". The upload is repeated.");
      }
      failing = true;
    }
  }

  private void onThread(Work work) throws IOException, InterruptedException {
    Future<?> done =
        thread.submit(
            () -> {
              work.run();
              return work;
            });
    try {
      done.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException io) {
        throw io;
      }
      throw e.getCause() instanceof UsageException usage ? usage : new IllegalStateException(e);
    }
  }

  @Override
  public String describe() {
    int index = archive.confirmedIndex();
    return archive.location()
        + (index == 0 ? " has no snapshot yet" : " has a snapshot up to index " + index);
  }

  /** Gives a running upload some time to finish, and stops. An archive survives a cut upload. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    thread.shutdownNow();
  }
}
