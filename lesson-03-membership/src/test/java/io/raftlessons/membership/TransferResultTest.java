package io.raftlessons.membership;

import static io.raftlessons.membership.MembershipFixture.group;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests which ends of a leadership count as a transfer, and which target a leader chooses. */
class TransferResultTest {
  private static final String LOST = "LEADERSHIP_LOST: ";

  @Test
  void transferFailsIfLeaderLosesItsQuorum() throws IOException {
    ManualGroup group = ManualGroup.running(3);
    MembershipNode leader = group.leader();
    String target = group.followers().get(0);
    group.followers().forEach(group::kill);
    String outcome;
    do {
      outcome = group.outcome(leader.leadershipTransferToServer(target));
    } while (outcome.contains("did not take over"));
    assertThat(outcome).startsWith("MembershipException: leadership was lost");
    assertThat(leader.state()).isEqualTo(Role.FOLLOWER);
  }

  @Test
  void transferFailsIfLeaderLosesItsQuorumBeforeItsRemovalIsCommitted() {
    MembershipFixture f = group(3).start().leadSettled();
    f.remove("s1");
    long transfer = f.transferTo("s3");
    f.hasAll("s3");
    assertThat(f.toldToCampaign()).containsExactly("s3");
    f.step(Step::becomeFollower);
    assertThat(f.answer(transfer)).startsWith(LOST);
  }

  @Test
  void transferSucceedsIfLeaderResignsAfterTimeoutNow() {
    MembershipFixture f = group(3).start().leadSettled();
    f.propose("a");
    long transfer = f.transferTo("s3");
    f.step(
        step -> {
          f.membership.beforeResigning(step);
          step.becomeFollower();
        });
    assertThat(f.toldToCampaign()).containsExactly("s3");
    assertThat(f.answer(transfer)).isEqualTo("done");
  }

  @Test
  void voterThatWasHeardLastTakesOverAmongEqualLogs() {
    MembershipFixture f = group(3).start().leadSettled();
    f.pass(20 * CoreFixture.MS);
    f.hasAll("s3");
    f.transferTo("");
    assertThat(f.transfer.target()).isEqualTo("s3");
  }

  @Test
  void longerLogCountsMoreThanLaterContact() {
    MembershipFixture f = group(3).start().leadSettled();
    f.propose("a");
    f.hasAll("s2");
    f.pass(20 * CoreFixture.MS);
    f.has("s3", 2);
    f.transferTo("");
    assertThat(f.transfer.target()).isEqualTo("s2");
  }
}
