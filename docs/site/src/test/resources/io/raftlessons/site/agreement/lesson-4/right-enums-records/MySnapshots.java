package io.raftlessons.snapshots;

import com.google.protobuf.ByteString;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.membership.Membership;
import io.raftlessons.replication.LogStart;
import io.raftlessons.replication.Replication;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.InstallSnapshotReply;
import io.raftlessons.wire.SnapshotMeta;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;

/** A right solution with a sealed interface, and with an enum whose constants have bodies. */
public final class MySnapshots extends ReferenceSnapshots {
  public MySnapshots(
      RaftConfig config,
      SnapshotConfig bounds,
      Optional<SnapshotMeta> latest,
      Electorate electorate,
      Replication replication,
      Membership membership) {
    super(config, bounds, latest, electorate, replication, membership);
  }

  private sealed interface Answer {
    static Answer of(InstallSnapshotReply reply) {
      return reply.getInstalled() ? new Installed() : new Wants(reply.getOffset());
    }
  }

  private record Installed() implements Answer {}

  private record Wants(long offset) implements Answer {}

  private enum AfterChunk {
    ASK_FOR_MORE {
      @Override
      void run(MySnapshots server, Step step, SnapshotMeta meta) {
        server.replyToLeader(step, progress(meta, server.incoming.offset()));
      }
    },
    KEEP {
      @Override
      void run(MySnapshots server, Step step, SnapshotMeta meta) {
        server.incoming = null;
        server.keepNewest(meta);
      }
    },
    RESTORE {
      @Override
      void run(MySnapshots server, Step step, SnapshotMeta meta) {
        server.incoming.restoring();
        server.replication.restoring(step);
        step.emit(new SnapshotEffect.Restore(meta));
      }
    };

    abstract void run(MySnapshots server, Step step, SnapshotMeta meta);
  }

  private boolean isCommitted(SnapshotMeta meta) {
    return meta.getIndex() <= replication.commitIndex();
  }

  @Override
  public void taken(Step step, SnapshotMeta meta, long trailing) {
    keepNewest(meta);
    replication.compact(step, Long.min(meta.getIndex() - trailing, neededBehind(step, meta)));
  }

  @Override
  protected void keepNewest(SnapshotMeta meta) {
    BinaryOperator<SnapshotMeta> newer =
        (a, b) -> Comparator.comparingLong(SnapshotMeta::getIndex).compare(a, b) >= 0 ? a : b;
    latest = newer.apply(meta, Objects.requireNonNullElse(latest, meta));
  }

  @Override
  public void fellBehind(Step step, String peer) {
    SnapshotMeta meta =
        Optional.ofNullable(latest)
            .orElseThrow(
                () -> new IllegalStateException("the log has been cut, and there is no snapshot"));
    var sending = new Outgoing(meta, config.electionTimeoutNanos());
    outgoing.put(peer, sending);
    ask(step, peer, sending);
  }

  @Override
  public void chunkLoaded(Step step, String to, SnapshotMeta meta, long offset, ByteString data) {
    Optional.ofNullable(outgoing.get(to))
        .filter(sending -> sending.isLoading(meta, offset))
        .ifPresent(sending -> send(step, to, sending, data));
  }

  @Override
  protected void onReply(Step step, String from, InstallSnapshotReply reply) {
    var sending = outgoing.get(from);
    if (sending == null || !Objects.equals(sending.meta().getId(), reply.getId())) {
      return;
    }
    if (Answer.of(reply) instanceof Wants wants) {
      sending.answered(wants.offset(), step.now());
    } else {
      outgoing.remove(from);
      replication.snapshotEnded(step, from, sending.meta().getIndex());
    }
  }

  @Override
  protected void onInstallSnapshot(Step step, String leader, InstallSnapshot install) {
    var meta = install.getMeta();
    if (isCommitted(meta)) {
      installed(step, leader, meta);
      return;
    }
    boolean another = incoming != null && !incoming.isSame(meta);
    if (another && incoming.isRestoring()) {
      return;
    }
    incoming = another || incoming == null ? new Incoming(meta) : incoming;
    if (incoming.takes(install.getOffset(), install.getData().toByteArray().length)) {
      incoming.storing();
      step.emit(new SnapshotEffect.StoreChunk(meta, install.getOffset(), install.getData()));
    } else if (incoming.isWaiting()) {
      reply(step, leader, meta, incoming.offset());
    }
  }

  @Override
  public void chunkStored(Step step, SnapshotEffect.StoreChunk chunk) {
    if (incoming != null && incoming.isStoring(chunk)) {
      var meta = incoming.meta();
      incoming.stored(chunk.data().size());
      var whole = isCommitted(meta) ? AfterChunk.KEEP : AfterChunk.RESTORE;
      (incoming.isWhole() ? whole : AfterChunk.ASK_FOR_MORE).run(this, step, meta);
    }
  }

  @Override
  public void restored(Step step, SnapshotMeta meta) {
    AfterChunk.KEEP.run(this, step, meta);
    membership.restored(
        step, meta.getIndex(), meta.getConfigurationIndex(), meta.getConfiguration());
    replication.restored(step, new LogStart(meta.getIndex(), meta.getTerm(), meta.getTime()));
    if (step.role() != Role.LEADER && !step.leader().isEmpty()) {
      installed(step, step.leader(), meta);
    }
  }
}
