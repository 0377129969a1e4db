package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Copies the newest snapshot of the servers to S3 every second, and rebuilds a cluster from there.
 * It runs in the console's process, so Raft never waits for S3, and no upload of a killed server
 * can arrive after a restore. Thread-safe.
 */
final class Backup implements Closeable {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(20);

  private final SnapshotBucket bucket;
  private final ClusterData data;
  private final LocalCluster cluster;
  private final PrintStream out;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  /** The index of the snapshot in the bucket; 0 if there is none. */
  private volatile int uploaded;

  /** Whether the last upload in the background has failed. Only the first failure is printed. */
  private boolean failing;

  Backup(SnapshotBucket bucket, ClusterData data, LocalCluster cluster, PrintStream out) {
    this.data = data;
    this.bucket = bucket;
    this.cluster = cluster;
    this.out = out;
  }

  /** Starts the uploads. Refuses a damaged snapshot only if the servers need it to start. */
  void start() throws IOException {
    try {
      download();
    } catch (UsageException damaged) {
      if (data.isEmpty()) {
        throw damaged;
      }
      out.println(damaged.getMessage());
    }
    Future<?> unused = thread.scheduleWithFixedDelay(this::uploadNewest, 1, 1, TimeUnit.SECONDS);
  }

  /** Returns the snapshot in the bucket, or that of a new server if the bucket is empty. */
  private synchronized Snapshot download() throws IOException {
    Optional<String> text = bucket.newest();
    try {
      Snapshot snapshot = text.isEmpty() ? Journal.NO_SNAPSHOT : Journal.parseSnapshot(text.get());
      uploaded = snapshot.index();
      return snapshot;
    } catch (IOException e) {
      String advice =
          data.isEmpty()
              ? "No server has data. To begin with an empty store, add --fresh"
              : "The servers keep their data, and a later snapshot replaces the damaged one";
      throw new UsageException(
          "cannot use %s: %s. %s".formatted(bucket.location(), e.getMessage(), advice));
    }
  }

  /** Gives new directories to the voters of the snapshot in S3. No server may have a directory. */
  synchronized void restore() throws IOException {
    Snapshot snapshot = download();
    data.create(snapshot);
    out.println(
        snapshot.index() == 0
            ? "No server has data, and S3 has no snapshot. The store begins empty."
            : "No server has data. The cluster comes back from the snapshot in S3, which goes up to"
                + " index %d. Any later write is lost.".formatted(snapshot.index()));
  }

  /** Uploads a new snapshot, deletes the directories of all servers, and restores them from S3. */
  void wipe() throws IOException, InterruptedException {
    cluster.requireMajority();
    cluster.requireFreePorts(
        data.voters().stream().filter(name -> !cluster.running().contains(name)).toList());
    // The server that answers the read has applied every confirmed write.
    if (cluster.awaitLeader(ELECTION_TIMEOUT).filter(cluster::read).isEmpty()) {
      throw new UsageException("No leader answers, so nothing was deleted. Type status.");
    }
    replaceDirectories();
    cluster.start(data.wanted());
    if (cluster.awaitLeader(ELECTION_TIMEOUT).isEmpty()) {
      out.println("No leader was elected. Run ./lab raft to find the reason.");
    }
  }

  /** Holds the lock, so that no snapshot of the old servers is uploaded after the restore. */
  private synchronized void replaceDirectories() throws IOException {
    List<String> running = cluster.running();
    for (String name : running) {
      Answer answer =
          cluster
              .url(name)
              .map(url -> HttpCalls.attempt("PUT", url + HttpApi.SNAPSHOT_PATH, ""))
              .orElse(new Answer(HttpCalls.NO_ANSWER, "the server has stopped"));
      try {
        if (answer.status() != 200) {
          throw new IOException(answer.text());
        }
        upload(answer.text());
      } catch (IOException e) {
        throw new UsageException(
            "The snapshot of %s did not reach S3: %s. Nothing was deleted."
                .formatted(name, e.getMessage()));
      }
    }
    if (download().index() == 0) {
      throw new UsageException("S3 has no snapshot, so nothing was deleted. Put a value first.");
    }
    out.println(describe());
    running.forEach(cluster::kill);
    data.delete();
    out.println("All servers were killed, and their directories were deleted.");
    restore();
  }

  /** Uploads a snapshot, unless the bucket has a newer one. */
  private void upload(String snapshot) throws IOException {
    int index = Journal.parseSnapshot(snapshot).index();
    if (index > uploaded) {
      bucket.put(index, snapshot);
      uploaded = index;
    }
  }

  private synchronized void uploadNewest() {
    Optional<String> snapshot =
        cluster
            .withSnapshotAfter(uploaded)
            .flatMap(cluster::url)
            .map(url -> HttpCalls.attempt("GET", url + HttpApi.SNAPSHOT_PATH, ""))
            .filter(answer -> answer.status() == 200) // the server may have been killed
            .map(Answer::text);
    try {
      if (snapshot.isPresent()) {
        upload(snapshot.get());
        failing = false;
      }
    } catch (IOException e) {
      if (!failing && !thread.isShutdown()) {
        out.println("Cannot upload a snapshot: " + e.getMessage() + ". The upload is repeated.");
      }
      failing = true;
    }
  }

  /** Returns a line about the snapshot in the bucket. */
  String describe() {
    int index = uploaded;
    return bucket.location()
        + (index == 0 ? " has no snapshot yet" : " has a snapshot up to index " + index);
  }

  /** Waits for a running upload, and stops. */
  @Override
  public synchronized void close() {
    thread.shutdownNow();
  }
}
