package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.raftlessons.core.Role;
import io.raftlessons.replication.RaftMetrics;
import io.raftlessons.replication.RaftMetrics.SnapshotMetrics;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests {@link Raft#metrics}. No loop runs during that call, so the call cannot wait for one. */
class RaftMetricsTest {
  private static final byte[] COMMAND = new byte[1];

  private final ManualCluster group;
  private final Raft leader;
  private final Raft follower;

  RaftMetricsTest() throws IOException {
    group = ManualCluster.running(3);
    leader = group.leader();
    follower = group.raft(group.follower());
  }

  @Test
  void leaderShowsItsIndexesAndTheLagOfEachFollower() {
    RaftMetrics before = leader.metrics();
    group.cutOff.add(follower.id());
    group.write(1, 5);
    group.run(10);

    RaftMetrics after = leader.metrics();
    assertThat(after.role()).isEqualTo(Role.LEADER);
    assertThat(List.of(after.term(), after.lastLogTerm())).containsOnly(leader.status().term());
    assertThat(List.of(after.lastLogIndex(), after.commitIndex(), after.lastApplied()))
        .containsOnly(before.lastLogIndex() + 5);
    assertThat(after.followerLag()).hasSize(2).contains(entry(follower.id(), 5L)).containsValue(0L);
    assertThat(before.followerLag().values()).containsExactly(0L, 0L);
    assertThatThrownBy(after.followerLag()::clear)
        .isInstanceOf(UnsupportedOperationException.class);
    assertThat(follower.metrics().followerLag()).isEmpty();
  }

  @Test
  void stoppedLeaderShowsNoFollowers() {
    group.await(leader.shutdown());

    assertThat(leader.metrics().role()).isEqualTo(Role.FOLLOWER);
    assertThat(leader.metrics().followerLag()).isEmpty();
  }

  @Test
  void lastContactIsZeroOnTheLeaderAndGrowsOnAServerThatIsCutOff() {
    group.cutOff.add(follower.id());
    group.run(2_000);

    assertThat(leader.metrics().lastContact()).isZero();
    Duration silence = follower.metrics().lastContact();
    assertThat(silence).isBetween(Duration.ofMillis(2_000), Duration.ofMillis(2_200));
    assertThat(follower.stats()).containsEntry("last_contact", silence.toMillis() + "ms");
  }

  @Test
  void lastContactCountsFromTheStartUntilALeaderIsHeard() throws IOException {
    Raft stranger = group.start("s4");
    group.run(700);

    assertThat(stranger.metrics().hasHadLeader()).isFalse();
    assertThat(stranger.metrics().lastContact()).hasMillis(700);
    assertThat(stranger.stats()).containsEntry("last_contact", "never");
  }

  @Test
  void hungDiskShowsTheTimeOfItsSync() {
    group.hungDisks.add(follower.id());
    group.write(1, 1);
    group.run(1_000);

    assertThat(follower.metrics().pendingSync()).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    assertThat(leader.metrics().pendingSync()).isZero();
  }

  @Test
  void runningQueryShowsItsTime() {
    RaftMetrics during =
        group.await(
            leader.read(
                () -> {
                  group.host(leader.id()).advance(40);
                  return leader.metrics();
                }));

    assertThat(during.machineCall()).hasMillis(40);
    assertThat(leader.metrics().machineCall()).isZero();
  }

  @Test
  void onlyTheCandidateCountsAnElection() {
    long ofLeader = leader.metrics().elections();
    long ofFollower = follower.metrics().elections();

    group.await(leader.leadershipTransferToServer(follower.id()));
    group.run(500);

    assertThat(leader.metrics().elections()).isEqualTo(ofLeader).isPositive();
    assertThat(follower.metrics().elections()).isEqualTo(ofFollower + 1);
  }

  @Test
  void failedCommandsAreCountedButNoOtherCalls() {
    group.await(follower.submit(COMMAND, Duration.ZERO));
    group.cutOff.add(follower.id());
    follower.submit(COMMAND, Duration.ofMillis(100)).cancel(false);
    List<CompletableFuture<?>> calls =
        List.of(
            follower.apply(COMMAND),
            follower.submit(COMMAND, Duration.ofMillis(100)),
            follower.submit(new byte[3 << 20], Duration.ZERO),
            follower.barrier(),
            follower.readIndex());
    group.run(200);

    assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(follower.metrics().failedCommands()).isEqualTo(3);
  }

  @Test
  void failuresOfSnapshotsStayCountedAfterASuccess() {
    group.machine(leader.id()).broken = true;
    assertThatThrownBy(() -> group.await(leader.snapshot())).hasMessageContaining("no view");
    group.machine(leader.id()).broken = false;
    SnapshotMeta meta = group.await(leader.snapshot());

    assertThat(leader.metrics().snapshots())
        .isEqualTo(new SnapshotMetrics(meta.getIndex(), meta.getTerm(), 1, 1));
  }
}
