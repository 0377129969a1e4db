package io.raftlessons.snapshots;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.membership.Membership;
import io.raftlessons.replication.LogStart;
import io.raftlessons.replication.Replication;
import io.raftlessons.snapshots.SnapshotEffect.Restore;
import io.raftlessons.snapshots.SnapshotEffect.StoreChunk;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.InstallSnapshotReply;
import io.raftlessons.wire.SnapshotMeta;
import java.util.Optional;

/** The rules of snapshots (section 7) and of sending them (InstallSnapshot, Figure 13). */
public class ReferenceSnapshots extends AbstractSnapshots {
  public ReferenceSnapshots(
      RaftConfig config,
      SnapshotConfig bounds,
      Optional<SnapshotMeta> latest,
      Electorate electorate,
      Replication replication,
      Membership membership) {
    super(config, bounds, latest, electorate, replication, membership);
  }

  /** Section 7: a snapshot replaces the log before it. */
  @Override
  public void taken(Step step, SnapshotMeta meta, long trailing) {
    keepNewest(meta);
    replication.compact(step, Math.min(meta.getIndex() - trailing, neededBehind(step, meta)));
  }

  /** Figure 13, step 5: save the snapshot, and discard any with a smaller index. */
  @Override
  protected void keepNewest(SnapshotMeta meta) {
    // An older snapshot that finishes late may end before the log begins, which leaves a gap.
    if (latest == null || meta.getIndex() >= latest.getIndex()) {
      latest = meta;
    }
  }

  @Override
  public void fellBehind(Step step, String peer) {
    if (latest == null) {
      throw new IllegalStateException("the log has been cut, and there is no snapshot");
    }
    Outgoing sending = new Outgoing(latest, config.electionTimeoutNanos());
    outgoing.put(peer, sending);
    ask(step, peer, sending);
  }

  @Override
  public void chunkLoaded(Step step, String to, SnapshotMeta meta, long offset, ByteString data) {
    Outgoing sending = outgoing.get(to);
    // A chunk that was read for an earlier transfer would put wrong bytes into this snapshot.
    if (sending != null && sending.isLoading(meta, offset)) {
      send(step, to, sending, data);
    }
  }

  @Override
  protected void onReply(Step step, String from, InstallSnapshotReply reply) {
    Outgoing sending = outgoing.get(from);
    // A late reply about another snapshot would count for entries that the follower lacks.
    if (sending == null || !sending.meta().getId().equals(reply.getId())) {
      return;
    }
    if (reply.getInstalled()) {
      outgoing.remove(from);
      replication.snapshotEnded(step, from, sending.meta().getIndex());
    } else {
      sending.answered(reply.getOffset(), step.now());
    }
  }

  @Override
  protected void onInstallSnapshot(Step step, String leader, InstallSnapshot install) {
    SnapshotMeta meta = install.getMeta();
    if (meta.getIndex() <= replication.commitIndex()) {
      // Restoring this snapshot could take the state machine back behind committed entries.
      installed(step, leader, meta);
      return;
    }
    if (incoming == null || !incoming.isSame(meta)) {
      if (incoming != null && incoming.isRestoring()) {
        // The end of the running restore would also end a new transfer. The leader asks again.
        return;
      }
      incoming = new Incoming(meta); // Figure 13, step 2
    }
    // A repeated chunk, or one that follows a lost chunk, would corrupt the snapshot.
    if (incoming.takes(install.getOffset(), install.getData().size())) {
      incoming.storing();
      step.emit(new StoreChunk(meta, install.getOffset(), install.getData())); // step 3
    } else if (incoming.isWaiting()) {
      reply(step, leader, meta, incoming.offset()); // step 4
    }
  }

  @Override
  public void chunkStored(Step step, StoreChunk chunk) {
    // A chunk of a transfer that was replaced during the write must not count for the new one.
    if (incoming == null || !incoming.isStoring(chunk)) {
      return;
    }
    SnapshotMeta meta = incoming.meta();
    incoming.stored(chunk.data().size());
    if (!incoming.isWhole()) {
      replyToLeader(step, progress(meta, incoming.offset()));
    } else if (meta.getIndex() <= replication.commitIndex()) {
      // The log has caught up during the transfer, so a restore could undo applied entries.
      incoming = null;
      keepNewest(meta);
    } else {
      incoming.restoring();
      replication.restoring(step);
      step.emit(new Restore(meta)); // Figure 13, step 8
    }
  }

  @Override
  public void restored(Step step, SnapshotMeta meta) {
    incoming = null;
    keepNewest(meta);
    membership.restored(
        step, meta.getIndex(), meta.getConfigurationIndex(), meta.getConfiguration());
    replication.restored(step, new LogStart(meta.getIndex(), meta.getTerm(), meta.getTime()));
    // A server that has won an election during the restore would send the answer to itself.
    if (step.role() != Role.LEADER && !step.leader().isEmpty()) {
      installed(step, step.leader(), meta);
    }
  }
}
