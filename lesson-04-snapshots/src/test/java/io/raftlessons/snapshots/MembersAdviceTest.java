package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MemberStatus;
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
      // addVoter would move this voter to the address, even if no server answers there.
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

  private static boolean hasMajorityWithout(Raft leader, String id, long barrierIndex) {
    if (Configurations.find(leader.getConfiguration().latest(), id) == null) {
      // removeServer would succeed for a mistyped id, and you would then close a voter.
      throw new IllegalArgumentException(id + " is no member");
    }
    List<MemberStatus> voters =
        leader.members().join().stream()
            .filter(member -> member.server().getSuffrage() == Server.Suffrage.VOTER)
            .filter(member -> !member.server().getId().equals(id))
            .toList();
    long running = voters.stream().filter(member -> member.matchIndex() >= barrierIndex).count();
    return running > voters.size() / 2;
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
  void checkAllowsOnlyTheRemovalOfTheDeadServer() throws IOException {
    group.create("s1", "s2", "s3");
    group.stop("s3");
    Raft leader = group.leader();
    String live = leader.id().equals("s1") ? "s2" : "s1";
    long barrier = leader.barrier().join().index();

    await().atMost(TcpGroup.SOON).until(() -> hasMajorityWithout(leader, "s3", barrier));
    assertThat(hasMajorityWithout(leader, live, barrier)).isFalse();

    leader.removeServer("s3", 0, TcpGroup.SOON).join();
    group.write(1);
  }

  @Test
  void removalOfLiveServerBesideDeadOneStopsTheGroupUntilTheDeadOneReturns() throws IOException {
    group.create("s1", "s2", "s3");
    group.stop("s3");
    Raft leader = group.leader();
    String live = leader.id().equals("s1") ? "s2" : "s1";

    assertThatThrownBy(leader.removeServer(live, 0, Duration.ZERO)::join)
        .hasMessageContaining("leadership was lost");

    group.start("s3");
    assertThat(group.count("s3")).isZero();
  }

  @Test
  void mistypedIdNeitherMovesAVoterNorPassesTheCheck() throws IOException {
    group.create("s1", "s2");
    Raft leader = group.leader();

    assertThatThrownBy(() -> join(leader, "s2", group.address("s3"), SHORT))
        .hasMessage("s2 is a voter at " + group.address("s2"));
    assertThatThrownBy(() -> hasMajorityWithout(leader, "S2", 0)).hasMessage("S2 is no member");
    leader.removeServer("S2", 0, TcpGroup.SOON).join();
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
    long barrier = leader.barrier().join().index();
    group.stop(other);

    assertThatThrownBy(joining::join).hasMessageContainingAll("leadership was lost", "NONVOTER");
    assertThatThrownBy(() -> hasMajorityWithout(leader, other, barrier))
        .hasCauseInstanceOf(RaftException.NotLeader.class);
  }
}
