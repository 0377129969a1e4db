package io.raftlessons.cluster.archive;

import io.raftlessons.cluster.archive.Archive.Stored;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds what this node has last read from the destination, and says when the next read and the next
 * upload are due. The archive's loop owns the state, but any thread may call {@link #interval} and
 * {@link #uploadTime}.
 */
final class ArchiveView {
  private static final Logger log = LoggerFactory.getLogger(ArchiveView.class);

  /** A snapshot of twice this size waits twice as long. */
  private static final long BYTES_PER_INTERVAL = 16 << 20;

  /** The time that an upload may take before it counts as late, plus a second for each MiB. */
  private static final Duration UPLOAD_TIME = Duration.ofSeconds(30);

  private static final Stored NOTHING =
      new Stored(SnapshotMeta.getDefaultInstance(), Coverage.NONE);

  private final EventLoop loop;
  private final Archive.Destination destination;
  private final Archive.Options options;
  private final Supplier<Archive.Node> node;
  private final BacklogFile backlogFile;
  private final Backlog backlog;

  /** The archive's newest intact snapshot; {@link #NOTHING} if none is known. */
  private volatile Stored archived = NOTHING;

  /**
   * The index up to which archived snapshots belong to a history that the cluster has lost, as
   * after {@code cluster recover}; 0 if none do. Their positions say nothing about today's writes.
   */
  private long divergedIndex;

  /** The highest index that the archive ever had. A damaged snapshot needs a newer successor. */
  private long highestIndex;

  /** See {@link Archive.Contents#oldestIndex}. */
  private long oldestIndex;

  /** When the archive last got a new snapshot, by the loop's clock; null if it never did. */
  private @Nullable Long lastArrival;

  /** Number of checks before the next regular read. */
  private int looksToRead;

  ArchiveView(
      EventLoop loop,
      Archive.Destination destination,
      Archive.Options options,
      Supplier<Archive.Node> node,
      BacklogFile backlogFile) {
    this.loop = loop;
    this.destination = destination;
    this.options = options;
    this.node = node;
    this.backlogFile = backlogFile;
    backlog = backlogFile.backlog();
  }

  /** Returns the newest intact snapshot, whose index is 0 if there is none. */
  SnapshotMeta newest() {
    return archived.meta();
  }

  Coverage coverage() {
    return archived.coverage();
  }

  long oldestIndex() {
    return oldestIndex;
  }

  long highestIndex() {
    return highestIndex;
  }

  /** Counts a check, and reads the destination if that is due. Returns whether it was due. */
  boolean readIfDue() throws IOException {
    boolean isDue = looksToRead-- <= 0;
    if (isDue) {
      read();
    }
    return isDue;
  }

  /** Lets at most this number of checks pass before the next read. */
  void readWithin(int looks) {
    looksToRead = Math.min(looksToRead, looks);
  }

  void read() throws IOException {
    try {
      found(destination.inspect());
    } catch (SnapshotsLostException e) {
      found(Archive.Contents.NONE);
      throw e;
    }
    looksToRead = options.looksPerRead();
  }

  private void found(Archive.Contents contents) {
    Stored newest = contents.newest().orElse(NOTHING);
    long index = newest.meta().getIndex();
    // Leader Completeness: a leader's log has every committed entry of its own history.
    if (node.get().isLeader().getAsBoolean() && index > node.get().lastIndex().getAsLong()) {
      divergedIndex = index;
    } else if (contents.newest().isEmpty()) {
      divergedIndex = 0;
    }
    if (index <= divergedIndex) {
      newest = new Stored(newest.meta().toBuilder().clearTime().build(), Coverage.NONE);
    }
    if (!hasArrived(newest.meta())) {
      lastArrival = loop.now();
    } else if (index < archived.meta().getIndex()) {
      log.warn("snapshot {} in {} is lost or damaged", archived.meta().getId(), destination);
    }
    archived = newest;
    highestIndex = Math.max(highestIndex, index);
    oldestIndex = contents.oldestIndex();
    if (backlog.archived(newest.coverage(), newest.meta().getTime())) {
      backlogFile.save();
    }
  }

  /** Notes that the newest archived snapshot is not from this node's log. */
  void markDiverged() {
    divergedIndex = archived.meta().getIndex();
  }

  /** Returns whether the archive lacks a write that this node knows. */
  boolean lacksWrites() {
    return !backlog.isCoveredBy(archived.coverage());
  }

  /** Returns whether the archive certainly has all writes that this node knows. */
  boolean isComplete() {
    return archived.coverage().hasPositions() && !lacksWrites();
  }

  boolean hasArrived(SnapshotMeta snapshot) {
    return snapshot.getIndex() <= archived.meta().getIndex();
  }

  void requireSameHistory() throws IOException {
    long index = archived.meta().getIndex();
    if (index > 0 && index <= divergedIndex) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "it has a snapshot at index %d that is not from this leader's log, as after 'cluster recover' or a rollback of the disks. Uploads resume when the log passes that index; to upload at once, set a destination with a new prefix",
              index));
    }
  }

  /** Returns whether the archive's newest snapshot is one interval old. */
  boolean hasIntervalPassed() {
    // Log time survives restarts and changes of the leader, but may run slower than the clock.
    long age = node.get().logTimeMillis().getAsLong() - archived.meta().getTime();
    return age >= interval().toMillis()
        || (lastArrival != null && loop.now() - lastArrival >= interval().toNanos());
  }

  Duration interval() {
    return options.interval().multipliedBy(1 + archived.meta().getSize() / BYTES_PER_INTERVAL);
  }

  Duration uploadTime() {
    return UPLOAD_TIME.plusSeconds(archived.meta().getSize() >> 20);
  }
}
