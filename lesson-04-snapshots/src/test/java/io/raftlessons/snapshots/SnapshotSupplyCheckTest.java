package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.snapshots.SnapshotEffect.TakeAnother;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests a leader of four voters that cannot read the snapshot for s2. */
class SnapshotSupplyCheckTest {
  private final SnapshotsFixture f = SnapshotsFixture.leaderOfFour();
  private final SnapshotMeta meta = f.snapshots.latest().orElseThrow();

  @Test
  void leaderStepsDownIfItsQuorumWaitsForASnapshotThatItCannotReplace() {
    failReads(3, List.of("s3"));
    reportThatReplacementAwaitsCommit();
    assertThat(f.core.role()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void leaderStepsDownIfAFailedReadBackPreventsTheReplacement() throws IOException {
    ManualCluster group = ManualCluster.running(4);
    TreeSet<String> unreadable = new TreeSet<>();
    for (String id : CoreFixture.servers(4)) {
      ThrowingStore.Hook hook =
          method -> {
            if (method.equals("open") && unreadable.contains(id)) {
              throw new IOException("on purpose");
            }
          };
      group.stores(id).snapshots = new ThrowingStore(group.stores(id).snapshots, hook);
      group.start(id);
    }
    group.run(2_000);
    Raft leader = group.leader();
    List<String> followers = new ArrayList<>(CoreFixture.servers(4));
    followers.remove(leader.id());
    group.cutOff.add(followers.getFirst());
    for (int i = 1; i <= 3; i++) {
      group.write(i, i);
      group.await(leader.snapshot());
    }
    unreadable.add(leader.id());
    group.cutOff.clear();
    group.cutOff.add(followers.getLast());

    group.run(10_000);
    assertThat(group.leader()).isNotSameAs(leader);
    group.write(4, 4);
  }

  @Test
  void failedReadsAloneDoNotDeposeANewLeader() {
    f.step(Step::becomeFollower);
    f.lead(List.of("s3", "s4"));
    f.refusesEntries("s2");
    failReads(10, List.of("s3"));
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void failedReadsOfAReplacedSnapshotDoNotCount() {
    failReads(3, List.of("s3"));
    f.taken(meta.toBuilder().setId("another").build(), 0);
    f.pass(8 * CoreFixture.T);
    f.replies("s3", meta, 0, false);
    f.replies("s2", meta, 3, false);
    f.step(step -> f.snapshots.chunkMissing(step, "s2", meta));
    reportThatReplacementAwaitsCommit();
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void leaderRetriesAfterTwoFailedReads() {
    failReads(2, List.of("s3"));
    reportThatReplacementAwaitsCommit();
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void leaderStaysIfTheOtherFollowersFormAQuorum() {
    failReads(3, List.of("s3", "s4"));
    reportThatReplacementAwaitsCommit();
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void leaderStaysIfNoOtherVoterCouldLead() {
    failReads(3, List.of());
    reportThatReplacementAwaitsCommit();
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  private void reportThatReplacementAwaitsCommit() {
    f.step(step -> f.snapshots.replacementAwaitsCommit(step, "s2"));
  }

  /**
   * Lets the leader fail to read a chunk for s2 several times.
   *
   * @param answering the followers that stay in contact, besides s2
   */
  private void failReads(int count, List<String> answering) {
    for (int read = 0; read < count; read++) {
      f.pass(8 * CoreFixture.T);
      answering.forEach(follower -> f.replies(follower, meta, 0, false));
      f.replies("s2", meta, 3, false);
      f.step(step -> f.snapshots.chunkMissing(step, "s2", meta));
      f.only(TakeAnother.class);
    }
  }
}
