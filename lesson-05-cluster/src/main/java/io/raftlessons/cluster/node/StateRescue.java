package io.raftlessons.cluster.node;

import com.google.common.util.concurrent.Uninterruptibles;
import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.partition.CatchUpStatus;
import io.raftlessons.replication.MachineGuard;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.FileTrees;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotSink;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries the last upload of a node that has lost its directory, and whose logs are stopped. If the
 * other nodes still have a leader, that leader uploads. Otherwise this node's memory may be the
 * only place that has the last writes.
 *
 * @param apply the loop that owns the state machine
 */
record StateRescue(Node node, EventLoop apply, Archive archive) {
  private static final Logger log = LoggerFactory.getLogger(StateRescue.class);

  /** The state machine at one moment, with the next LSN of each partition. */
  private record Image(SnapshotMeta meta, StateMachine.Snapshot state, long[] lsns) {}

  /** Returns the result as a sentence for operators. */
  String run(Duration limit) {
    FutureTask<String> task =
        new FutureTask<>(
            () -> {
              if (!leaderUploads(limit.dividedBy(2))) {
                uploadMemory();
              }
              return archive.status().destination() + " has all writes that this node has applied";
            });
    Daemons.start(task, "rescue");
    try {
      return Objects.requireNonNull(Uninterruptibles.getUninterruptibly(task, limit));
    } catch (ExecutionException e) {
      return "The last upload failed: " + Reasons.of(LastUpload.cause(e));
    } catch (TimeoutException e) {
      return "The last upload did not end within " + limit.toSeconds() + " s";
    }
  }

  private boolean leaderUploads(Duration limit) throws InterruptedException {
    if (node.members().size() == 1) {
      return false;
    }
    try {
      archive.flush().get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      log.info("no leader has uploaded the last writes, so this node tries to upload its state");
      log.debug("because of", e);
      return false;
    }
  }

  private void uploadMemory() throws IOException {
    if (node.partitions().catchingUp().flatMap(CatchUpStatus::snapshot).isPresent()) {
      throw new IOException("this node was receiving a snapshot, so its state is incomplete");
    }
    Image image = CompletableFuture.supplyAsync(this::capture, apply::execute).join();
    // The old path must stay untouched, because a new cluster may already use it.
    Path scratch = Files.createTempDirectory("raft-rescue");
    SnapshotSource source;
    try {
      source = write(image, scratch);
    } finally {
      // The open file stays readable, and nothing remains if the process ends during the upload.
      FileTrees.delete(scratch);
    }
    try (source) {
      archive.rescue(source, image.lsns()).join();
    }
  }

  private Image capture() {
    Raft raft = node.raft();
    SnapshotMeta meta =
        SnapshotMeta.newBuilder()
            .setIndex(raft.indexes().lastApplied())
            .setTerm(raft.status().term())
            .setConfiguration(raft.getConfiguration().committed())
            .setTime(raft.logTime().orElseGet(Instant::now).toEpochMilli())
            .build();
    return new Image(meta, node.machine().snapshot(), node.machine().keys().next());
  }

  private static SnapshotSource write(Image image, Path directory) throws IOException {
    FileSnapshotStore store =
        FileSnapshotStore.open(
            new RealDisk(directory, false),
            System::currentTimeMillis,
            FileSnapshotStore.Options.defaults(""));
    try (SnapshotSink sink = store.create(image.meta())) {
      MachineGuard.write(image.state(), sink, () -> false); // The view must not close the sink.
      return store.open(sink.publish().getId());
    }
  }
}
