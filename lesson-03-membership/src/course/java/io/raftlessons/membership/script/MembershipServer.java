package io.raftlessons.membership.script;

import static java.util.Objects.requireNonNull;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.election.ElectionParts;
import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.membership.MembershipParts;
import io.raftlessons.membership.ReadOptions;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.ReplicationParts;
import io.raftlessons.replication.SharedWallClock;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.script.Actor;
import io.raftlessons.script.Server;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The server of lesson 3. A server that is one of the first voters is bootstrapped before its first
 * start. The first configuration contains the disk ids of all voters, so no leader has to record
 * them.
 */
final class MembershipServer extends GroupServer {
  private final InmemStableStore stable = new InmemStableStore();
  private final long ahead;
  private InmemLogStore store = new InmemLogStore();
  private List<Entry> configuration = List.of();
  private @Nullable MembershipNode node;

  private MembershipServer(Consumer<String> told, LogChecks checks, long ahead) {
    super(told, checks);
    this.ahead = ahead;
  }

  /** Returns the servers for the scripts of this lesson. */
  static Server.Factory factory() {
    return factory(0);
  }

  /**
   * Returns the servers for the scripts of earlier lessons, which know no configurations. See
   * {@link ShiftedIndexWording}.
   */
  static Server.Factory renumbered() {
    return factory(ShiftedIndexWording.AHEAD);
  }

  private static Server.Factory factory(long ahead) {
    LogChecks checks = newChecks();
    return told -> new MembershipServer(told, checks, ahead);
  }

  @Override
  public void start(RaftConfig config, Collection<String> voters, Host host, Actor observer)
      throws IOException {
    boolean isNew = !MembershipNode.hasExistingState(stable, store);
    if (isNew && voters.contains(config.localId())) {
      Configuration first = withDisks(voters);
      long disk = requireNonNull(Configurations.find(first, config.localId())).getStorage();
      // Without the id of a group, each server would write its vote once more than in earlier
      // lessons.
      stable.save(HardState.newBuilder().setStorage(disk).setGroup(1).build());
      MembershipNode.bootstrapCluster(stable, store, first);
      configuration = store.read(1, 1);
    }
    MembershipNode.Setup setup =
        new MembershipNode.Setup(
            config,
            bounds(),
            ElectionParts.ELECTION,
            SharedWallClock.in(ReplicationParts.REPLICATION),
            MembershipParts.READS,
            ReadOptions.DEFAULTS,
            MembershipParts.MEMBERSHIP,
            checked(config.localId(), store, observer));
    node = MembershipNode.start(setup, stable, store, newMachine(), host);
  }

  private static Configuration withDisks(Collection<String> voters) {
    Configuration.Builder all = Configurations.ofVoters(voters).toBuilder();
    for (int i = 0; i < all.getServersCount(); i++) {
      all.getServersBuilder(i).setStorage(i + 1L);
    }
    return all.build();
  }

  @Override
  public void storeTerm(long currentTerm) {
    stable.save(
        stable.load().toBuilder().setCurrentTerm(currentTerm + ahead).clearVotedFor().build());
  }

  /** Stores these entries after the first configuration. */
  @Override
  protected void storeLog(List<Long> terms) {
    List<Entry> entries = new ArrayList<>(configuration);
    entries.addAll(commands(2, terms.stream().map(term -> term + ahead).toList()));
    store = new InmemLogStore();
    store.write(1, entries);
    storeTerm(terms.get(terms.size() - 1));
  }

  @Override
  protected long shown(long index) {
    return index - ahead;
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
    return running().removeServer(id, 0, Duration.ZERO);
  }

  @Override
  protected CompletableFuture<@Nullable Void> askToTransfer(String id) {
    return running().leadershipTransferToServer(id);
  }

  private MembershipNode running() {
    return requireNonNull(node);
  }
}
