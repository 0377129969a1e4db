package io.raftlessons.snapshots;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.Part;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.membership.Membership;
import io.raftlessons.replication.PeerListener;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.SnapshotMeta;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Lesson 4's part. The log before a snapshot is deleted, and a follower that needs it gets the
 * snapshot instead (§7). {@link ReferenceSnapshots} is the reference solution; a student writes
 * another implementation.
 */
public interface Snapshots extends Part, PeerListener {
  /** A snapshot that is being sent to a follower, and how many of its bytes the follower has. */
  record Sending(SnapshotMeta meta, long offset) {}

  /** Returns the newest snapshot of this server that is known to be durable. */
  Optional<SnapshotMeta> latest();

  /**
   * Notes that a snapshot of this server's state machine is durable, so that the log before it can
   * be deleted.
   *
   * @param trailing how many entries before the end of the snapshot stay in the log, for followers
   *     that are only a little behind; at least 0
   */
  void taken(Step step, SnapshotMeta meta, long trailing);

  /**
   * Takes the bytes that a {@link SnapshotEffect.LoadChunk} has asked for.
   *
   * @param data empty only if the snapshot is empty
   */
  void chunkLoaded(Step step, String to, SnapshotMeta meta, long offset, ByteString data);

  /** Notes that the snapshot of a {@link SnapshotEffect.LoadChunk} can no longer be read. */
  void chunkMissing(Step step, String to, SnapshotMeta meta);

  /**
   * Notes that the unreadable snapshot for a follower cannot be replaced before the next commit, or
   * before the store can read its newest snapshot back.
   */
  default void replacementAwaitsCommit(Step step, String follower) {}

  /**
   * Notes that the bytes of a {@link SnapshotEffect.StoreChunk} are stored. After the last ones,
   * the snapshot is durable.
   */
  void chunkStored(Step step, SnapshotEffect.StoreChunk chunk);

  /**
   * Notes that a {@link SnapshotEffect.StoreChunk} failed. Nothing of that snapshot is stored any
   * more.
   */
  void storeFailed(Step step, SnapshotEffect.StoreChunk chunk);

  /**
   * Notes that the state machine has the state of the snapshot of a {@link SnapshotEffect.Restore}.
   */
  void restored(Step step, SnapshotMeta meta);

  /** Returns the snapshots that this leader is sending, by the id of the follower. */
  SortedMap<String, Sending> sending();

  /**
   * Returns the followers that could not store a snapshot, with the number of failed attempts. The
   * leader pauses before it sends them a snapshot again.
   */
  default SortedMap<String, Integer> refusals() {
    return Collections.emptySortedMap();
  }

  /** Creates the part for snapshots: {@code ReferenceSnapshots::new} or a student's constructor. */
  interface Factory {
    /**
     * @param latest the snapshot with which the state machine was started, if any
     */
    Snapshots create(
        RaftConfig config,
        SnapshotConfig bounds,
        Optional<SnapshotMeta> latest,
        Electorate electorate,
        Replication replication,
        Membership membership);
  }
}
