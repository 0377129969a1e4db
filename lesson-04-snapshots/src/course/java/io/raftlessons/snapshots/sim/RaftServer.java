package io.raftlessons.snapshots.sim;

import io.raftlessons.membership.Change;
import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.ConfigurationStatus;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.membership.sim.SimMember;
import io.raftlessons.replication.Applied;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.wire.Configuration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects simulated clients and operators with a server of this lesson. Changes of the members are
 * forced, because the protocol must also be safe for those that leave no majority.
 *
 * @param level the consistency of the clients' reads
 */
record RaftServer(Raft raft, ReadLevel level) implements SimMember {
  @Override
  public String id() {
    return raft.id();
  }

  @Override
  public CompletableFuture<Applied> apply(byte[] command) {
    return raft.apply(command);
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    return raft.readIndex(level);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> read(Supplier<T> query) {
    return raft.read(level, query);
  }

  @Override
  public CompletableFuture<@Nullable Void> bootstrapCluster(Configuration first) {
    return raft.bootstrapCluster(first);
  }

  @Override
  public ConfigurationStatus getConfiguration() {
    return raft.getConfiguration();
  }

  @Override
  public CompletableFuture<ChangeResult> addVoter(
      String id, String address, long prevIndex, Duration timeout) {
    return raft.forceChange(new Change.AddVoter(id, address), prevIndex, timeout);
  }

  @Override
  public CompletableFuture<ChangeResult> addNonvoter(
      String id, String address, long prevIndex, Duration timeout) {
    return raft.forceChange(new Change.AddNonvoter(id, address), prevIndex, timeout);
  }

  @Override
  public CompletableFuture<ChangeResult> demoteVoter(String id, long prevIndex, Duration timeout) {
    return raft.forceChange(new Change.DemoteVoter(id), prevIndex, timeout);
  }

  @Override
  public CompletableFuture<ChangeResult> removeServer(String id, long prevIndex, Duration timeout) {
    return raft.forceChange(new Change.RemoveServer(id), prevIndex, timeout);
  }

  @Override
  public CompletableFuture<@Nullable Void> leadershipTransfer() {
    return raft.leadershipTransfer();
  }

  @Override
  public CompletableFuture<@Nullable Void> leadershipTransferToServer(String id) {
    return raft.leadershipTransferToServer(id);
  }
}
