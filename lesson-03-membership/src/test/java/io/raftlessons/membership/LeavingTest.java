package io.raftlessons.membership;

import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.core.CoreFixture.preVote;
import static io.raftlessons.core.CoreFixture.requestVote;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.membership.MembershipFixture.configuration;
import static io.raftlessons.membership.MembershipFixture.group;
import static io.raftlessons.membership.MembershipFixture.groupWithNonvoter;
import static io.raftlessons.membership.MembershipFixture.nonvoter;
import static io.raftlessons.membership.MembershipFixture.voter;
import static io.raftlessons.membership.MembershipFixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Tests servers that are removed or lose their vote, among them leaders (thesis 4.2.2 and 4.2.3).
 */
class LeavingTest {
  /**
   * Thesis 4.2.2: the leader continues to lead, but it no longer counts itself when it commits
   * entries.
   */
  @Points(1)
  @Exercise({"3.3", "3.1", "3.2"})
  @Rule({"MC-4", "MC-7"})
  @Bugs("M04")
  @Test
  void leaderThatRemovesItselfDoesNotCountItself() {
    MembershipFixture f = group(3).start().leadSettled();
    long remove = f.remove("s1");
    ChangeProgress.expectEntry(f, 3, "s1 got a change, and no other change is open.");
    expect("Leader s1 was asked to remove itself.", "The configuration of s1", f.latest(), "s2 s3");
    f.persist();
    f.hasAll("s2");
    HarmlessFailure.throwIf(
        f.core.role() != Role.LEADER && f.replication.commitIndex() < 3,
        "The removal of s1 is not committed. s1 stepped down, but should lead until the commit.");
    assertThat(f.core.role())
        .withFailMessage(
            "Of the new voters s2 and s3, only s2 has the removal of s1.\n"
                + "s1 is %s, but should stay LEADER.",
            f.core.role())
        .isEqualTo(Role.LEADER);
    expect(
        "Of the new voters s2 and s3, only s2 has the removal of s1.",
        "The answer to the change",
        f.answer(remove),
        "");
    f.hasAll("s3");
    ChangeProgress.expectAnswer(f, remove);
    expect(
        "s2 and s3 have acknowledged the removal of s1.",
        "The answer to the change",
        f.answer(remove),
        "3: s2 s3");
    HarmlessFailure.throwIf(
        f.core.role() == Role.LEADER,
        "The removal of s1 is committed. s1 still leads, but should step down.");
    expect(
        "s2 and s3 have acknowledged the removal of s1.",
        "The role of s1",
        f.core.role(),
        Role.FOLLOWER);
  }

  /**
   * Thesis 4.2.2: if the leader stepped down earlier, perhaps no other server would have the entry
   * with its removal.
   */
  @Test
  void leaderLeadsUntilItsRemovalIsCommitted() {
    MembershipFixture f = group(3).start().leadSettled();
    f.remove("s1");
    f.propose("a");
    assertThat(f.sent(BodyCase.APPEND_ENTRIES)).extracting(Envelope::getTo).contains("s2", "s3");
    f.pass(T / 3);
    assertThat(f.sent(BodyCase.APPEND_ENTRIES)).isNotEmpty();
    f.has("s2", 4);
    assertThat(f.replication.commitIndex()).isEqualTo(2);
    f.has("s3", 4);
    assertThat(f.replication.commitIndex()).isEqualTo(4);
    assertThat(f.core.role()).isEqualTo(Role.FOLLOWER);
  }

  /** The removal is in the log, but only an earlier entry is committed. */
  @Points(1)
  @Exercise({"3.3", "3.1", "3.2"})
  @Rule("MC-4")
  @Bugs("M04-early")
  @Test
  void commitOfEarlierEntryDoesNotEndLeadership() {
    MembershipFixture f = group(3).start().leadSettled();
    f.propose("a");
    f.remove("s1");
    expect(
        "s1 was asked to remove itself while a command is uncommitted.",
        "The configuration of s1",
        f.latest(),
        "s2 s3");
    f.has("s2", 3);
    f.has("s3", 3);
    expect(
        "The new voters s2 and s3 have acknowledged entry 3.",
        "The commitIndex of s1",
        f.replication.commitIndex(),
        3);
    assertThat(f.core.role())
        .withFailMessage(
            "s1 committed the entry before its own removal.\n"
                + "It is %s, but should stay LEADER.",
            f.core.role())
        .isEqualTo(Role.LEADER);
  }

  /**
   * If the leader told no server to start an election, the group would have no leader until an
   * election timeout ends.
   */
  @Points(1)
  @Exercise({"3.3", "3.1", "3.2"})
  @Rule({"MC-4", "MC-6"})
  @Bugs("B22-best")
  @Test
  void removedLeaderTellsMostAdvancedVoterToCampaign() {
    MembershipFixture f =
        group(4)
            .log(
                configuration(
                    1,
                    1,
                    configuration(
                        voter("s1"), voter("s2"), voter("s3"), voter("s4"), nonvoter("s5"))))
            .start()
            .leadSettled();
    f.remove("s1");
    f.propose("a");
    f.propose("b");
    f.has("s5", 5);
    f.has("s2", 3);
    expect(
        "Only one of the three new voters has the removal of s1.",
        "The role of s1",
        f.core.role(),
        Role.LEADER);
    f.has("s3", 4);
    expect(
        "Two of the three new voters have the removal of s1.",
        "The role of s1",
        f.core.role(),
        Role.FOLLOWER);
    assertThat(f.toldToCampaign())
        .withFailMessage(
            "The removed leader sent TimeoutNow to %s.\n"
                + "It should choose s3, the voter with the longest log.",
            f.toldToCampaign())
        .containsExactly("s3");
    assertThat(f.transfer.saidIn(2))
        .withFailMessage(
            "s1 sent TimeoutNow, but has no record of that. It should send the message with sendTimeoutNow.")
        .isTrue();
    checkRemovalFromTwoVoters();
  }

  private static void checkRemovalFromTwoVoters() {
    MembershipFixture f = groupWithNonvoter(2).start().leadSettled();
    f.remove("s1");
    f.persist();
    f.hasAll("s3");
    expect(
        "The nonvoter s3 has the removal of s1, but the last voter s2 lacks it.",
        "The role of s1",
        f.core.role(),
        Role.LEADER);
    f.hasAll("s2");
    String got = "The nonvoter s3 and the last voter s2 have the removal of s1.";
    expect(got, "The role of s1", f.core.role(), Role.FOLLOWER);
    expect(got, "The list of servers that got TimeoutNow", f.toldToCampaign(), List.of("s2"));
  }

  /** If two servers started an election at the same time, they could split the votes. */
  @Points(1)
  @Exercise({"3.3", "3.1", "3.2", "3.6"})
  @Rule({"MC-4", "MC-6"})
  @Bugs("B22-two")
  @Test
  void removedLeaderTellsOnlyTransferTargetToCampaign() {
    MembershipFixture f = group(3).start().leadSettled();
    f.remove("s1");
    long transfer = f.transferTo("s3");
    f.hasAll("s2");
    f.hasAll("s3");
    expect(
        "The removal of s1 was committed during a transfer to s3.",
        "The role of s1",
        f.core.role(),
        Role.FOLLOWER);
    assertThat(f.toldToCampaign())
        .withFailMessage(
            "The removal of s1 was committed during a transfer to s3.\n"
                + "s1 sent TimeoutNow to %s, but should send it only to s3.",
            f.toldToCampaign())
        .containsOnly("s3");
    expect(
        "The removal of s1 was committed during a transfer to s3.",
        "The answer to the transfer",
        f.answer(transfer),
        "done");
    expect(
        "s1 of four voters removes itself during a transfer to s4, which is the first to have the whole log.",
        "The list of servers that got TimeoutNow",
        successorsAfterAnswersOf("s4", "s2", "s3"),
        List.of("s4"));
    // A leader may keep a target that lags, or prefer a voter that has the whole log.
    Set<String> successors = successorsAfterAnswersOf("s2", "s3", "s4");
    String got =
        "s2 and s3 committed the removal of s1 during a transfer to s4, which lacked that entry.";
    HarmlessFailure.throwIf(
        successors.isEmpty(),
        got + "\ns1 sent no TimeoutNow, so the group waits for a timeout. It should send one.");
    expect(got, "The number of servers that got TimeoutNow", successors.size(), 1);
  }

  /** Returns all receivers of TimeoutNow while s1 removes itself during a transfer to s4. */
  private static Set<String> successorsAfterAnswersOf(String... followers) {
    MembershipFixture f = group(4).start().leadSettled();
    f.remove("s1");
    f.transferTo("s4");
    Set<String> successors = new TreeSet<>(f.toldToCampaign());
    for (String follower : followers) {
      f.hasAll(follower);
      successors.addAll(f.toldToCampaign());
    }
    return successors;
  }

  @Points(1)
  @Exercise({"3.3", "3.1", "3.2"})
  @Rule("MC-4")
  @Bugs("M04-demoted")
  @Test
  void leaderThatDemotesItselfStepsDownAfterCommit() {
    MembershipFixture f = group(3).start().leadSettled();
    long demote = f.demote("s1");
    f.persist();
    f.hasAll("s2");
    expect(
        "Of the voters s2 and s3, only s2 has the demotion of s1.",
        "The answer to the change",
        f.answer(demote),
        "");
    f.hasAll("s3");
    expect(
        "s2 and s3 have acknowledged the demotion of s1.",
        "The answer to the change",
        f.answer(demote),
        "3: s1(nonvoter) s2 s3");
    expect(
        "s2 and s3 have acknowledged the demotion of s1.",
        "The role of s1",
        f.core.role(),
        Role.FOLLOWER);
    expect(
        "s2 and s3 have acknowledged the demotion of s1.",
        "The list of servers that got TimeoutNow",
        f.toldToCampaign(),
        List.of("s2"));
  }

  @Test
  void waitingChangesFailWhenRemovedLeaderStepsDown() {
    MembershipFixture f = group(3).start().leadSettled();
    f.remove("s1");
    long next = f.addNonvoter("s4");
    f.replicate();
    assertThat(f.answer(next)).isEqualTo("LEADERSHIP_LOST: leadership was lost");
  }

  /**
   * The leader is deposed before its removal is committed. The next leader overwrites the removal,
   * so the server stays a member.
   */
  @Test
  void leaderStaysMemberIfItsRemovalIsOverwritten() {
    MembershipFixture f = group(3).start().leadSettled();
    f.remove("s1");
    f.append(3, 2, 2, 2, MembershipFixture.command(3, 3));
    assertThat(f.latest()).isEqualTo("s1 s2 s3");
    f.lead();
  }

  @Test
  void nonvoterNeverCampaigns() {
    MembershipFixture f =
        group(3)
            .log(configuration(1, 1, configuration(nonvoter("s1"), voter("s2"), voter("s3"))))
            .start();
    silent(f);
  }

  /** The server knows that its removal is committed. */
  @Test
  void removedServerNeverCampaigns() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 2, configuration(2, 2, configuration(voter("s2"), voter("s3"))));
    silent(f);
  }

  @Test
  void serverWithoutConfigurationNeverCampaigns() {
    silent(MembershipFixture.empty().start());
  }

  private static void silent(MembershipFixture f) {
    long term = f.core.currentTerm();
    for (int i = 0; i < 20; i++) {
      f.pass(T);
      assertThat(f.core.role()).isEqualTo(Role.FOLLOWER);
      assertThat(CoreFixture.sent(f.effects)).isEmpty();
    }
    assertThat(f.core.currentTerm()).isEqualTo(term);
  }

  /**
   * Thesis 4.2.3: the removed server does not know of its removal and has reached a higher term.
   */
  @Test
  void removedServerDoesNotDeposeLeader() {
    MembershipFixture f = group(3).start().leadSettled();
    f.remove("s3");
    f.replicate();
    f.receive(requestVote("s3", 9, 2, 3));
    f.receive(preVote("s3", 9, 2, 3));
    assertThat(f.core.role())
        .withFailMessage(
            "The removed s3 asked s1 for a vote in term 9.\n" + "s1 is %s, but should stay LEADER.",
            f.core.role())
        .isEqualTo(Role.LEADER);
    assertThat(f.core.currentTerm()).isEqualTo(2);
  }

  /**
   * Thesis 4.2.3: a follower that hears from its leader refuses to vote and does not adopt the
   * higher term.
   */
  @Test
  void removedServerGetsNoVoteWhileLeaderIsHeard() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 0, configuration(2, 2, voters(2)));
    f.receive(requestVote("s3", 9, 1, 1));
    assertThat(f.core.currentTerm()).isEqualTo(2);
    assertThat(f.core.leader()).isEqualTo("s2");
  }

  /** The removed server must learn of its removal, so that it starts no elections. */
  @Test
  void removedServerLearnsThatItsRemovalIsCommitted() {
    MembershipFixture f = group(3).start().leadSettled();
    f.remove("s3");
    assertThat(f.sent(BodyCase.APPEND_ENTRIES)).extracting(Envelope::getTo).contains("s3");
    f.persist();
    f.hasAll("s2");
    assertThat(f.sent(BodyCase.APPEND_ENTRIES))
        .filteredOn(m -> m.getTo().equals("s3"))
        .hasSize(1)
        .allMatch(m -> m.getAppendEntries().getLeaderCommit() == 3);
    assertThat(f.replication.followers()).containsExactly("s2");
  }
}
