package io.raftlessons.snapshots.script;

import static java.util.Objects.requireNonNull;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.StepObserver;
import io.raftlessons.membership.Change;
import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.script.GroupServer;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.replication.SharedWallClock;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.script.Actor;
import io.raftlessons.script.Server;
import io.raftlessons.snapshots.InmemSnapshotStore;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.SnapshotConfig;
import io.raftlessons.snapshots.SnapshotEffect;
import io.raftlessons.snapshots.SnapshotParts;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A server of lesson 4. It takes a snapshot only when a command asks for one. */
final class SnapshotServer extends GroupServer {
  /** No entries stay in the log before the end of a snapshot, so that its effect is visible. */
  private static final SnapshotConfig BOUNDS =
      new SnapshotConfig(1_000_000, Duration.ofDays(1), 0, 4096, 1L << 40);

  private final InmemStableStore stable = new InmemStableStore();
  private final InmemLogStore log = new InmemLogStore();
  private final InmemSnapshotStore snapshots = new InmemSnapshotStore(() -> 1, 2);
  private @Nullable Raft raft;

  private SnapshotServer(Consumer<String> told, LogChecks checks) {
    super(told, checks);
  }

  static Server.Factory factory() {
    LogChecks checks = newChecks();
    return told -> new SnapshotServer(told, checks);
  }

  @Override
  public void start(RaftConfig config, Collection<String> voters, Host host, Actor actor)
      throws IOException {
    String id = config.localId();
    if (voters.contains(id) && !Raft.hasExistingState(stable, log, snapshots)) {
      Raft.bootstrapCluster(stable, log, snapshots, Configurations.ofVoters(voters));
    }
    List<SnapshotMeta> taken = snapshots.list();
    long snapshot = taken.isEmpty() ? 0 : taken.get(0).getIndex();
    StepObserver checked = checked(id, log, snapshot, actor);
    StepObserver checkedRestores =
        new StepObserver() {
          @Override
          public void stepped(RaftCore core, Object input, Effects effects) {
            checked.stepped(core, input, effects);
            effects
                .of(SnapshotEffect.Restore.class)
                .forEach(restore -> restoring(id, restore.meta().getIndex()));
          }

          @Override
          public void failed(Throwable cause) {
            checked.failed(cause);
          }
        };
    raft =
        Raft.create(
            SnapshotParts.setup(
                config, BOUNDS, SharedWallClock.in(ReplicationParts.REPLICATION), checkedRestores),
            newMachine(),
            log,
            stable,
            snapshots,
            host);
  }

  @Override
  public void storeTerm(long currentTerm) {
    stable.save(stable.load().toBuilder().setCurrentTerm(currentTerm).clearVotedFor().build());
  }

  @Override
  protected void storeLog(List<Long> terms) {
    throw new UnsupportedOperationException("lesson 4 has no command log");
  }

  @Override
  protected CompletableFuture<Applied> apply(byte[] command) {
    return running().apply(command);
  }

  @Override
  protected CompletableFuture<String> ask(Supplier<String> query) {
    return running().read(query);
  }

  @Override
  protected CompletableFuture<ChangeResult> askToAdd(String id) {
    return running().addVoter(id, id, 0, Duration.ZERO);
  }

  @Override
  protected CompletableFuture<ChangeResult> askToRemove(String id) {
    return running().forceChange(new Change.RemoveServer(id), 0, Duration.ZERO);
  }

  @Override
  protected CompletableFuture<@Nullable Void> askToTransfer(String id) {
    return running().leadershipTransferToServer(id);
  }

  private Raft running() {
    return requireNonNull(raft);
  }

  void snapshot() {
    running()
        .snapshot()
        .whenComplete(
            (meta, failure) ->
                tell(
                    failure == null
                        ? "has a snapshot up to entry " + meta.getIndex()
                        : "takes no snapshot: " + failure.getMessage()));
  }
}
