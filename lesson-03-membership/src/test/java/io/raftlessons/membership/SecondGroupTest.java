package io.raftlessons.membership;

import static io.raftlessons.membership.ManualGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Role;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests two groups with the same first configuration. The first group runs without s3. Then s1 is
 * emptied and forms the second group with s3, and s2 returns with the data of the first group.
 */
class SecondGroupTest {
  private final ManualGroup group = new ManualGroup();

  private void startAfresh(String... ids) throws IOException {
    for (String id : ids) {
      group.stores.remove(id);
      ManualGroup.Stores stores = group.stores(id);
      MembershipNode.bootstrapCluster(
          stores.stable, stores.log, Configurations.ofVoters(List.of("s1", "s2", "s3")));
      group.start(id);
    }
    group.run(600);
  }

  private void write(String command) {
    assertThat(group.outcome(group.leader().apply(bytes(command)))).startsWith("Applied");
  }

  private void letLead(String id) {
    if (!group.leader().id().equals(id)) {
      group.await(group.leader().leadershipTransferToServer(id));
      group.run(20);
    }
    assertThat(group.leader().id()).isEqualTo(id);
  }

  private List<Entry> log(String id) throws IOException {
    return group.stores(id).log.read(1, Long.MAX_VALUE);
  }

  private void runFirstGroup() throws IOException {
    startAfresh("s1", "s2");
    write("old");
  }

  private void startSecondGroup() throws IOException {
    group.kill("s1");
    group.kill("s2");
    group.run(1);
    startAfresh("s1", "s3");
    write("new");
  }

  private void assertForgottenServerStaysApart() throws IOException {
    MembershipNode leader = group.leader();
    long term = leader.status().term();
    List<Entry> before = log("s2");
    group.start("s2");
    group.run(2_000);
    write("later");
    assertThat(log("s2")).isEqualTo(before);
    assertThat(leader.status().term()).isEqualTo(term);
    assertThat(leader.refusedMembers()).containsEntry("s2", "it belongs to another group");
  }

  @Test
  void serverRefusesVoterWhoseDiskItsGroupHasNeverRecorded() throws IOException {
    runFirstGroup();
    group.run(2_000);
    startSecondGroup();
    letLead("s3");
    assertForgottenServerStaysApart();
  }

  @Test
  void serverThatStoppedRightAfterItsFirstCommandRefusesAddedLeader() throws IOException {
    runFirstGroup();
    startSecondGroup();
    group.start("s4");
    group.await(group.leader().addVoter("s4", "s4", 0, Duration.ZERO));
    letLead("s4");
    assertForgottenServerStaysApart();
  }

  @Test
  void serverWithLaterTermAndLongerLogIsNotElectedBySecondGroup() throws IOException {
    runFirstGroup();
    List.of("s1", "s2", "s1", "s2").forEach(this::letLead);
    startSecondGroup();
    assertForgottenServerStaysApart();
    group.kill("s1");
    List<Entry> before = log("s3");
    group.run(2_000);
    assertThat(group.followers()).containsExactly("s2", "s3");
    assertThat(log("s3")).isEqualTo(before);
  }

  /** A leader that admitted a refusal with a later term would adopt that term, and step down. */
  @Test
  void refusalHasStaleTermAlthoughItsSenderIsInLaterTerm() throws IOException {
    runFirstGroup();
    List.of("s1", "s2", "s1", "s2").forEach(this::letLead);
    startSecondGroup();
    List<Envelope> refusals = new ArrayList<>();
    group.sent =
        message -> {
          if (message.getFrom().equals("s2") && message.hasAppendEntriesReply()) {
            refusals.add(message);
          }
          return message;
        };
    assertForgottenServerStaysApart();
    long term = group.leader().status().term();
    assertThat(refusals).isNotEmpty().allMatch(refusal -> refusal.getTerm() < term);
  }

  @Test
  void leaderWithoutCommitRefusesOtherLeaderOfItsTerm() throws IOException {
    List<Envelope> lost = new ArrayList<>();
    group.sent =
        message -> {
          if (!message.hasAppendEntries()) {
            return message;
          }
          lost.add(message);
          return Envelope.getDefaultInstance();
        };
    startAfresh("s1", "s3");
    lost.clear();
    for (int millis = 0; millis < 2_000 && lost.isEmpty(); millis++) {
      group.run(1);
    }
    MembershipNode leader = group.leader();
    Envelope own = lost.get(0);
    Envelope ofOtherLeader =
        own.toBuilder().setFrom("s2").setTo(leader.id()).setGroup(own.getGroup() ^ 1).build();
    group.host(leader.id()).deliver(ofOtherLeader);
    group.run(1);
    assertThat(leader.failure()).isEmpty();
    assertThat(leader.state()).isEqualTo(Role.LEADER);
  }
}
