package io.raftlessons.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.ManualHost;
import io.raftlessons.wire.Configuration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests that the state which a caller reads after an answer agrees with that answer. */
class StateAfterAnswerTest {
  private static final Configuration ONLY_S1 = Configurations.ofVoters(List.of("s1"));

  /** The notification is set by a callback, so it shows whether the role was published first. */
  private static void assertRoleIsPublishedFirst(
      Function<MembershipNode, CompletableFuture<?>> call, boolean cutOff) throws IOException {
    ManualGroup group = ManualGroup.running(3);
    MembershipNode leader = group.leader();
    assertThat(leader.leaderNotification().poll()).contains(true);
    if (cutOff) {
      group.cutOff.add(leader.id());
    }
    var seen = call.apply(leader).handle((result, failure) -> leader.leaderNotification().poll());
    assertThat(group.await(seen).join()).contains(false);
  }

  @Test
  void formerLeaderPublishesItsRoleBeforeItReportsSuccess() throws IOException {
    assertRoleIsPublishedFirst(MembershipNode::leadershipTransfer, false);
    assertRoleIsPublishedFirst(node -> node.removeServer(node.id(), 0, Duration.ZERO), false);
  }

  @Test
  void formerLeaderPublishesItsRoleBeforeItReportsFailure() throws IOException {
    assertRoleIsPublishedFirst(node -> node.addNonvoter("s4", "s4", 0, Duration.ZERO), true);
    assertRoleIsPublishedFirst(MembershipNode::verifyLeader, true);
    assertRoleIsPublishedFirst(MembershipNode::barrier, true);
  }

  @Test
  void bootstrapCompletesWhenItsEntryIsOnDisk() throws IOException {
    ManualGroup group = new ManualGroup();
    MembershipNode node = group.start("s1");
    ManualHost host = group.host("s1");
    CompletableFuture<?> bootstrap = node.bootstrapCluster(ONLY_S1);
    host.raft().run();
    host.loop("callbacks").run();
    assertThat(bootstrap).isNotDone();
    host.settle();
    assertThat(bootstrap).isCompleted();
    assertThat(group.stores("s1").log.lastIndex()).isEqualTo(1);
    assertThat(node.getConfiguration().latestIndex()).isEqualTo(1);
  }

  @Test
  void bootstrapFailsIfServerStopsBeforeItsWrite() throws IOException {
    ManualGroup group = new ManualGroup();
    MembershipNode node = group.start("s1");
    CompletableFuture<?> bootstrap = node.bootstrapCluster(ONLY_S1);
    var unused = node.shutdown();
    assertThat(group.outcome(bootstrap)).startsWith("Shutdown: ");
  }

  @Test
  void restartedServerReportsItsLogBeforeItsFirstTurn() throws IOException {
    ManualGroup group = ManualGroup.running(1);
    long last = group.leader().indexes().lastLogIndex();
    group.kill("s1");
    assertThat(group.start("s1").indexes().lastLogIndex()).isEqualTo(last).isPositive();
  }
}
