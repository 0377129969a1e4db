package io.raftlessons.membership;

import static io.raftlessons.membership.ManualGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Role;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests groups whose first leader crashes before it has committed an entry. */
class NewGroupTest {
  private static final List<String> THREE = List.of("s1", "s2", "s3");
  private static final List<String> FIVE = List.of("s1", "s2", "s3", "s4", "s5");

  private final ManualGroup group = new ManualGroup();

  private MembershipNode startBootstrapped(String id, List<String> voters) throws IOException {
    ManualGroup.Stores stores = group.stores(id);
    MembershipNode.bootstrapCluster(stores.stable, stores.log, Configurations.ofVoters(voters));
    return group.start(id);
  }

  /** Lets a second pass, in which these messages are lost. */
  private void runWithout(Predicate<Envelope> lost) {
    group.sent = message -> lost.test(message) ? Envelope.getDefaultInstance() : message;
    group.run(1_000);
    group.sent = message -> message;
  }

  /** Lets s1 lead a group of three. The other running servers hear s1, but get no entry. */
  private void leadWithoutReplicating() throws IOException {
    runWithout(
        message -> message.hasAppendEntries() && message.getAppendEntries().getPrevLogIndex() == 0);
    assertThat(storedId("s2")).isNotZero().isEqualTo(storedId("s1"));
    assertThat(log("s2")).isEmpty();
  }

  private long storedId(String id) throws IOException {
    return group.stores(id).stable.load().getGroup();
  }

  private List<Entry> log(String id) throws IOException {
    ManualGroup.Stores stores = group.stores(id);
    return stores.log.lastIndex() == 0 ? List.of() : stores.log.read(1, Long.MAX_VALUE);
  }

  private void assertAllRunningServersGetAWrite() throws IOException {
    group.run(1_000);
    MembershipNode leader = group.leader();
    assertThat(group.outcome(leader.apply(bytes("x")))).startsWith("Applied");
    group.run(200);
    assertThat(leader.refusedMembers()).isEmpty();
    for (String id : group.followers()) {
      assertThat(log(id)).as("log of %s", id).isEqualTo(log(leader.id()));
      assertThat(storedId(id)).as("group of %s", id).isEqualTo(storedId(leader.id()));
    }
  }

  /** A leader sends its first messages while it syncs the id that it has chosen. */
  @Test
  void emptyServersFollowLeaderThatHasLostItsFirstIdInACrash() throws IOException {
    startBootstrapped("s1", THREE);
    group.start("s2");
    group.start("s3");
    leadWithoutReplicating();
    group.kill("s1");
    ManualGroup.Stores stores = group.stores("s1");
    stores.stable.save(stores.stable.load().toBuilder().clearGroup().build());
    group.start("s1");
    assertAllRunningServersGetAWrite();
  }

  @Test
  void emptyServerFollowsSecondLeaderThatHasNeverHeardTheFirst() throws IOException {
    startBootstrapped("s1", THREE);
    group.start("s2");
    leadWithoutReplicating();
    group.kill("s1");
    startBootstrapped("s3", THREE);
    assertAllRunningServersGetAWrite();
  }

  @Test
  void serverThatHasHeardOnlyTheFirstLeaderFollowsVoterThatWasAddedLater() throws IOException {
    for (String id : FIVE) {
      startBootstrapped(id, FIVE);
    }
    runWithout(
        message ->
            (message.hasPreVote() && !message.getFrom().equals("s1"))
                || (message.hasAppendEntries() && !message.getTo().equals("s2")));
    assertThat(log("s2")).hasSizeGreaterThan(1);
    group.kill("s1");
    group.kill("s2");
    group.run(1_000);
    MembershipNode added = group.start("s6");
    assertThat(group.outcome(group.leader().addVoter("s6", "s6", 0, Duration.ofSeconds(5))))
        .endsWith("s6");
    group.await(group.leader().leadershipTransferToServer("s6"));
    assertThat(storedId("s6")).isNotEqualTo(storedId("s2"));
    group.start("s2");
    assertAllRunningServersGetAWrite();
    assertThat(added.state()).isEqualTo(Role.LEADER);
  }

  /**
   * Leaves s1 down with an id that no other server has heard. The others commit with another id.
   */
  private void formGroupWithoutFirstLeader() throws IOException {
    startBootstrapped("s1", THREE);
    group.start("s2");
    runWithout(Envelope::hasAppendEntries);
    group.kill("s1");
    startBootstrapped("s3", THREE);
    assertAllRunningServersGetAWrite();
    assertThat(storedId("s1")).isNotZero().isNotEqualTo(storedId("s2"));
  }

  @Test
  void voteOfServerWithOutdatedIdCounts() throws IOException {
    formGroupWithoutFirstLeader();
    group.kill("s3");
    group.start("s1");
    assertAllRunningServersGetAWrite();
  }

  @Test
  void serverWithOutdatedIdAndLaterTermRejoins() throws IOException {
    formGroupWithoutFirstLeader();
    ManualGroup.Stores stores = group.stores("s1");
    stores.stable.save(stores.stable.load().toBuilder().setCurrentTerm(100).build());
    group.start("s1");
    assertAllRunningServersGetAWrite();
  }

  @Test
  void firstLeaderThatGotCommandBeforeItsFirstCommitFollowsSecondLeader() throws IOException {
    MembershipNode first = startBootstrapped("s1", THREE);
    group.start("s2");
    leadWithoutReplicating();
    first.apply(bytes("early"));
    runWithout(Envelope::hasAppendEntries);
    group.kill("s1");
    startBootstrapped("s3", THREE);
    assertAllRunningServersGetAWrite();
    group.start("s1");
    assertAllRunningServersGetAWrite();
  }

  @Test
  void recoveredServerWithOutdatedIdFollowsSecondLeader() throws IOException {
    for (String id : THREE) {
      startBootstrapped(id, THREE);
    }
    assertAllRunningServersGetAWrite();
    for (String id : THREE) {
      group.kill(id);
      ManualGroup.Stores stores = group.stores(id);
      MembershipNode.recoverCluster(stores.stable, stores.log, Configurations.ofVoters(THREE));
    }
    assertFirstLeaderFollowsSecondAfterRestart();
  }

  @Test
  void serversOfVersionWithoutIdsAgreeOnIdAlthoughFirstLeaderCrashes() throws IOException {
    for (String id : THREE) {
      startBootstrapped(id, THREE);
    }
    assertAllRunningServersGetAWrite();
    for (String id : THREE) {
      group.kill(id);
      ManualGroup.Stores stores = group.stores(id);
      stores.stable.save(stores.stable.load().toBuilder().clearGroup().build());
    }
    assertFirstLeaderFollowsSecondAfterRestart();
  }

  /** Starts three stopped servers without an id. Nobody hears their first leader, which is s1. */
  private void assertFirstLeaderFollowsSecondAfterRestart() throws IOException {
    group.run(1);
    for (String id : THREE) {
      group.start(id);
    }
    runWithout(
        message ->
            message.hasAppendEntries()
                || (message.hasPreVote() && !message.getFrom().equals("s1")));
    group.kill("s1");
    assertAllRunningServersGetAWrite();
    assertThat(storedId("s1")).isNotZero().isNotEqualTo(storedId("s2"));
    group.start("s1");
    assertAllRunningServersGetAWrite();
  }

  @Test
  void serverOfNewGroupRefusesGroupWithAnotherFirstConfiguration() throws IOException {
    startBootstrapped("s1", THREE);
    group.start("s2");
    group.run(500);
    List<Entry> before = log("s2");
    assertThat(before).hasSizeGreaterThan(1);
    group.kill("s1");
    group.start("s2"); // a restart loses the commit index
    MembershipNode other = startBootstrapped("s4", List.of("s4"));
    group.run(500);
    assertThat(group.outcome(other.addVoter("s2", "s2", 0, Duration.ofSeconds(5))))
        .contains("s2 belongs to another group");
    assertThat(log("s2")).isEqualTo(before);
  }

  @Test
  void serverWithDataRefusesGroupThatWasBootstrappedAgainWithTheSameConfiguration()
      throws IOException {
    MembershipNode first = startBootstrapped("s1", List.of("s1"));
    group.start("s2");
    group.run(500);
    assertThat(group.outcome(first.addVoter("s2", "s2", 0, Duration.ofSeconds(5))))
        .isEqualTo("s1 s2");
    List<Entry> before = log("s2");
    group.kill("s1");
    group.stores.remove("s1");
    MembershipNode again = startBootstrapped("s1", List.of("s1"));
    group.run(500);
    assertThat(group.outcome(again.addVoter("s2", "s2", 0, Duration.ofSeconds(5))))
        .contains("s2 belongs to another group");
    assertThat(log("s2")).isEqualTo(before);
  }
}
