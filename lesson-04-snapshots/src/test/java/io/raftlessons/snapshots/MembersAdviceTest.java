package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.membership.Change;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipEffect.Reached;
import io.raftlessons.membership.MembershipEffect.Reason;
import io.raftlessons.membership.MembershipException;
import io.raftlessons.replication.RaftException;
import io.raftlessons.wire.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of docs/embed/members.md, which shows parts of this class. */
@Timeout(120)
@Tag("slow")
@Tag("release")
class MembersAdviceTest {
  private static final Duration SHORT = Duration.ofSeconds(1);

  @AutoClose private final TcpGroup group;

  MembersAdviceTest(@TempDir Path root) {
    group = new TcpGroup(root);
  }

  private static void join(Raft leader, String id, String address, Duration timeout) {
    Server known = Configurations.find(leader.getConfiguration().latest(), id);
    boolean votes = known != null && known.getSuffrage() == Server.Suffrage.VOTER;
    if (votes && !known.getAddress().equals(address)) {
      // addVoter could move this voter to the address, even if no server answers there.
      throw new IllegalArgumentException(id + " is a voter at " + known.getAddress());
    }
    try {
      leader.addVoter(id, address, 0, timeout).join();
    } catch (CompletionException e) {
      if (known == null
          && e.getCause() instanceof MembershipException failure
          && failure.reached() == Reached.NONVOTER
          && failure.reason() != Reason.LEADERSHIP_LOST) {
        leader.removeServer(id, 0, timeout).join();
      }
      throw e;
    }
  }

  private List<String> members() {
    return group.leader().getConfiguration().latest().getServersList().stream()
        .map(Server::getId)
        .toList();
  }

  @Test
  void wrongPortLeavesNonvoterBehindThatACorrectedCallPromotes() throws IOException {
    group.create("s1");
    group.start("s2");

    assertThatThrownBy(group.leader().addVoter("s2", group.address("nobody"), 0, SHORT)::join)
        .hasMessageContaining("NONVOTER");
    assertThat(members()).containsExactly("s1", "s2");

    join(group.leader(), "s2", group.address("s2"), TcpGroup.SOON);
    assertThat(group.count("s2")).isZero();
  }

  @Test
  void joinRemovesTheNonvoterOfAFailedAddition() throws IOException {
    group.create("s1");

    assertThatThrownBy(() -> join(group.leader(), "s2", group.address("nobody"), SHORT))
        .hasMessageContaining("s2 is no voter yet");

    assertThat(members()).containsExactly("s1");
  }

  @Test
  void onlyTheDeadServerCanBeRemovedOrMovedToAWrongPort() throws IOException {
    group.create("s1", "s2", "s3");
    group.stop("s3");
    Raft leader = group.leader();
    String live = leader.id().equals("s1") ? "s2" : "s1";

    assertThatThrownBy(leader.removeServer(live, 0, Duration.ZERO)::join)
        .hasMessageContaining("s3 does not answer");
    for (String id : List.of(live, leader.id())) {
      assertThatThrownBy(leader.addVoter(id, group.address("nobody"), 0, SHORT)::join)
          .hasMessageContaining(id + " does not answer at " + group.address("nobody"));
    }

    assertThat(leader.removeServer("s3", 0, TcpGroup.SOON).join().logged()).isTrue();
    group.write(1);
  }

  @Test
  void bothVotersOfAGroupMoveToAddressesAtWhichTheyAnswer() throws IOException {
    group.create("s1", "s2");

    for (String id : List.of("s1", "s2")) {
      String otherName = group.address(id).replace("127.0.0.1", "localhost");
      assertThat(group.leader().addVoter(id, otherName, 0, TcpGroup.SOON).join().logged()).isTrue();
    }
    group.write(1);
  }

  @Test
  void forcedRemovalOfLiveServerBesideDeadOneStopsTheGroupUntilTheDeadOneReturns()
      throws IOException {
    group.create("s1", "s2", "s3");
    group.stop("s3");
    Raft leader = group.leader();
    String live = leader.id().equals("s1") ? "s2" : "s1";

    assertThatThrownBy(leader.forceChange(new Change.RemoveServer(live), 0, Duration.ZERO)::join)
        .hasMessageContaining("leadership was lost");

    group.start("s3");
    assertThat(group.count("s3")).isZero();
  }

  @Test
  void mistypedIdNeitherMovesAVoterNorLogsARemoval() throws IOException {
    group.create("s1", "s2");
    Raft leader = group.leader();

    assertThatThrownBy(() -> join(leader, "s2", group.address("s3"), SHORT))
        .hasMessage("s2 is a voter at " + group.address("s2"));
    assertThat(leader.removeServer("S2", 0, TcpGroup.SOON).join().logged()).isFalse();
    assertThat(members()).containsExactly("s1", "s2");
  }

  @Test
  void deposedLeaderReportsTheNonvoterThatItLeavesAndAllowsNoRemoval() throws IOException {
    group.create("s1", "s2");
    Raft leader = group.leader();
    String other = leader.id().equals("s1") ? "s2" : "s1";
    String address = group.address("nobody");
    var joining =
        CompletableFuture.runAsync(
            () -> join(leader, "s3", address, Duration.ZERO), Thread.ofPlatform().daemon()::start);
    await().atMost(TcpGroup.SOON).until(() -> members().contains("s3"));
    leader.barrier().join();
    group.stop(other);

    assertThatThrownBy(joining::join).hasMessageContainingAll("leadership was lost", "NONVOTER");
    assertThatThrownBy(leader.removeServer(other, 0, SHORT)::join)
        .hasCauseInstanceOf(RaftException.NotLeader.class);
  }
}
