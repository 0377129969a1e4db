package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Change;
import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.ConfigurationStatus;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.wire.Server;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the members' addresses in the Raft configuration if the settings have other ones, because
 * ports or the host were changed while the cluster was down. Only the leader updates addresses, one
 * member at a time.
 *
 * @param follows accepts the ids of the members whose addresses this node's settings describe
 */
record MemberMoves(ClusterConfig config, Raft raft, EventLoop loop, Predicate<String> follows) {

  /** Limit for one attempt. A change that takes longer is tried again. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Time between two comparisons. */
  private static final long PAUSE_NANOS = 200_000_000;

  private static final Logger log = LoggerFactory.getLogger(MemberMoves.class);

  /** Changes the first address that differs, if there is one, and looks again after a pause. */
  void update() {
    ConfigurationStatus now = raft.getConfiguration();
    CompletableFuture<?> change = CompletableFuture.completedFuture(null);
    if (raft.state() == Role.LEADER) {
      change =
          now.latest().getServersList().stream()
              .filter(member -> follows.test(member.getId()))
              .filter(member -> !member.getAddress().equals(address(member)))
              .findFirst()
              .<CompletableFuture<?>>map(member -> change(member, now.latestIndex()))
              .orElse(change);
    }
    change.whenComplete((done, failure) -> loop.schedule(PAUSE_NANOS, this::update));
  }

  /**
   * @param index index of the configuration that contains the member. If there is a newer one, the
   *     change fails, because the member may have been removed
   */
  private CompletableFuture<ChangeResult> change(Server member, long index) {
    String id = member.getId();
    String address = address(member);
    Change move =
        member.getSuffrage() == Server.Suffrage.VOTER
            ? new Change.AddVoter(id, address)
            : new Change.AddNonvoter(id, address);
    // The nodes already use the addresses of the settings, so the move costs no connection.
    return raft.forceChange(move, index, TIMEOUT)
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                log.info("{} has moved from {} to {}", id, member.getAddress(), address);
              } else {
                log.info(
                    "could not record the new address {} of {}; will retry: {}",
                    address,
                    id,
                    Reasons.of(failure));
              }
            });
  }

  private String address(Server member) {
    return config.advertised(ClusterConfig.nodeNumber(member.getId()), Listener.NODE);
  }
}
