package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipNode;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the return of a server, s1, that crashed while its group formed. The others have committed
 * with a group id that s1 lacks, and s1 takes long to save that id.
 */
class OutdatedGroupIdTest {
  private static final List<String> VOTERS = List.of("s1", "s2", "s3");
  private static final long FIRST_NO_OP = 2;

  private final ManualCluster group = ManualCluster.empty();

  @BeforeEach
  void bootstrap() throws IOException {
    for (String id : VOTERS) {
      ManualCluster.Stores stores = group.stores(id);
      MembershipNode.bootstrapCluster(stores.stable, stores.log, Configurations.ofVoters(VOTERS));
      group.start(id);
    }
  }

  /** Lets s1 crash as the first leader, before another server has received the group id. */
  private void commitWithoutFirstLeader() throws IOException {
    commitWithoutS1AfterLosing(
        message ->
            message.hasAppendEntries()
                || (message.hasPreVote() && !message.getFrom().equals("s1")));
    assertThat(storedId("s1")).isNotZero().isNotEqualTo(storedId("s2"));
  }

  /** Crashes s1 before the first commit, and writes an outdated group id into its store. */
  private void commitWithoutServerThatHasOnlyNoOps() throws IOException {
    commitWithoutS1AfterLosing(Envelope::hasAppendEntriesReply);
    ManualCluster.Stores stores = group.stores("s1");
    stores.stable.save(stores.stable.load().toBuilder().setGroup(storedId("s2") ^ 1).build());
  }

  private void commitWithoutS1AfterLosing(Predicate<Envelope> lost) {
    group.lost = lost;
    group.run(1_000);
    group.kill("s1");
    group.lost = message -> false;
    group.run(1_000);
    group.write(1, 5);
  }

  private long storedId(String id) throws IOException {
    return group.stores(id).stable.load().getGroup();
  }

  private void returnWithHungDisk() throws IOException {
    returnWithHungDisk(2_000);
  }

  private void returnWithHungDisk(int millis) throws IOException {
    group.start("s1");
    group.hungDisks.add("s1");
    runWithWorkingSnapshotStore(millis);
    assertThat(group.raft("s1").status().leader()).isEqualTo(group.leader().id());
  }

  private void runWithWorkingSnapshotStore(int millis) {
    for (int i = 0; i < millis; i++) {
      group.run(1);
      group.host("s1").loop("snapshot").run();
    }
  }

  private void crashAndRestart() throws IOException {
    group.kill("s1");
    group.hungDisks.clear();
    group.start("s1");
  }

  private void assertCatchesUp() throws IOException {
    group.write(6, 6);
    group.run(3_000);
    assertThat(group.leader().refusedMembers()).isEmpty();
    for (String id : VOTERS) {
      assertThat(group.text(id)).as(id).endsWith("command 6\n").isEqualTo(group.text("s1"));
      assertThat(storedId(id)).as(id).isEqualTo(storedId("s1"));
    }
  }

  @Test
  void serverThatCrashesAfterItWasSentSnapshotFollowsItsGroup() throws IOException {
    commitWithoutFirstLeader();
    group.await(group.leader().snapshot());
    returnWithHungDisk();
    assertThat(group.chunks).isPositive();

    crashAndRestart();

    assertCatchesUp();
  }

  @Test
  void serverThatCrashesAfterItWasAskedForSnapshotFollowsItsGroup() throws IOException {
    commitWithoutServerThatHasOnlyNoOps();
    returnWithHungDisk();
    assertThat(group.raft("s1").indexes().commitIndex()).isGreaterThanOrEqualTo(FIRST_NO_OP);
    CompletableFuture<SnapshotMeta> attempt = group.raft("s1").snapshot();
    runWithWorkingSnapshotStore(2_000);
    assertThat(attempt).isDone();

    crashAndRestart();

    assertCatchesUp();
  }

  /** With a snapshot but no id, s1 could win an election and choose a second id for its group. */
  @Test
  void serverThatCrashesBeforeItHasSavedItsFirstIdDoesNotSplitItsGroup() throws IOException {
    commitWithoutS1AfterLosing(message -> true);
    group.run(2_000);
    String leader = group.leader().id();
    group.await(group.leader().snapshot());
    // No follower may get an entry after the snapshot, or it would refuse to vote for s1. Entries
    // are lost for only 300 ms, because the leader would step down after a longer loss.
    group.lost = message -> message.getAppendEntries().getEntriesCount() > 0;
    returnWithHungDisk(300);
    assertThat(group.chunks).isPositive();
    assertThat(storedId("s1")).isZero();

    group.kill(leader);
    group.run(10);
    crashAndRestart();
    group.lost = message -> message.hasPreVote() && !message.getFrom().equals("s1");
    group.run(1_000);
    group.lost = message -> false;
    group.start(leader);
    group.run(2_000);

    assertCatchesUp();
  }

  @Test
  void serverStoresWaitingSnapshotWhenItHasSavedTheId() throws IOException {
    commitWithoutFirstLeader();
    group.await(group.leader().snapshot());
    returnWithHungDisk();

    group.hungDisks.clear();

    assertCatchesUp();
  }

  @Test
  void serverAppliesWaitingEntriesWhenItHasSavedTheId() throws IOException {
    commitWithoutServerThatHasOnlyNoOps();
    returnWithHungDisk();
    assertThat(group.raft("s1").indexes().commitIndex()).isGreaterThanOrEqualTo(FIRST_NO_OP);

    group.hungDisks.clear();

    assertCatchesUp();
  }
}
