package io.raftlessons.membership;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.core.CoreFixture.requestVote;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtMost;
import static io.raftlessons.membership.MembershipFixture.command;
import static io.raftlessons.membership.MembershipFixture.configuration;
import static io.raftlessons.membership.MembershipFixture.group;
import static io.raftlessons.membership.MembershipFixture.groupWithNonvoter;
import static io.raftlessons.membership.MembershipFixture.nonvoter;
import static io.raftlessons.membership.MembershipFixture.voter;
import static io.raftlessons.membership.MembershipFixture.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.replication.ReplicationConfig;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests changes of the configuration, one server at a time (thesis, chapter 4). */
class ChangesTest {
  @Test
  void nonvoterIsAddedWithOneEntry() {
    MembershipFixture f = group(3).start().leadSettled();
    long add = f.addNonvoter("s4");
    assertThat(f.latest()).isEqualTo("s1 s2 s3 s4(nonvoter)");
    assertThat(f.log.get(3).getType()).isEqualTo(Entry.Type.CONFIGURATION);
    assertThat(f.sent(BodyCase.APPEND_ENTRIES))
        .as("receivers of the entry, including the new server")
        .extracting(Envelope::getTo)
        .contains("s4");
    assertThat(f.answer(add)).isEmpty();
    f.replicate();
    assertThat(f.answer(add)).isEqualTo("3: s1 s2 s3 s4(nonvoter)");
  }

  @Test
  void voterIsDemotedWithOneEntry() {
    MembershipFixture f = group(3).start().leadSettled();
    long demote = f.demote("s3");
    f.replicate();
    assertThat(f.answer(demote)).isEqualTo("3: s1 s2 s3(nonvoter)");
  }

  @Test
  void serverIsRemovedWithOneEntry() {
    MembershipFixture f = group(3).start().leadSettled();
    long remove = f.remove("s3");
    f.replicate();
    assertThat(f.answer(remove)).isEqualTo("3: s1 s2");
    assertThat(f.announced).containsExactly("1/1", "3/1", "3/3");
  }

  @Test
  void addressOfVoterChangesWithOneEntry() {
    MembershipFixture f = group(3).start().leadSettled();
    long move = f.change(new Change.AddVoter("s3", "elsewhere:1"));
    f.replicate();
    assertThat(f.answer(move)).isEqualTo("3: s1 s2 s3");
    assertThat(f.member("s3").getAddress()).isEqualTo("elsewhere:1");
  }

  /**
   * Thesis 4.1: with two changes at once, a majority before them and one after them might have no
   * server in common.
   */
  @Points(1)
  @Exercise("3.1")
  @Rule("MC-1")
  @Bugs("M02")
  @Test
  void nextChangeWaitsUntilPreviousIsCommitted() {
    MembershipFixture f = group(3).start().leadSettled();
    long first = f.addNonvoter("s4");
    long second = f.remove("s3");
    ChangeProgress.expectEntry(f, 3, "s1 got a change, and no other change is open.");
    assertThat(f.latest())
        .withFailMessage(
            "s1 got two changes, and the first is not committed.\n"
                + "It uses %s, but should use s1 s2 s3 s4(nonvoter).",
            f.latest())
        .isEqualTo("s1 s2 s3 s4(nonvoter)");
    expect(
        "s1 got two changes, and the first is not committed.",
        "The last index of s1",
        f.log.lastIndex(),
        3);
    f.persist();
    expect(
        "s1 got two changes, and only s1 has the first on disk.",
        "The last index of s1",
        f.log.lastIndex(),
        3);
    checkTwoChangesInOneTurn();
    f.hasAll("s2");
    ChangeProgress.expectAnswer(f, first);
    ChangeProgress.expectEntry(f, 4, "The first of two changes is committed.");
    expect(
        "s1 got two changes, and a majority has only the first.",
        "The answer to the first change",
        f.answer(first),
        "3: s1 s2 s3 s4(nonvoter)");
    expect(
        "s1 got two changes, and a majority has only the first.",
        "The configuration of s1",
        f.latest(),
        "s1 s2 s4(nonvoter)");
    expect(
        "s1 got two changes, and a majority has only the first.",
        "The answer to the second change",
        f.answer(second),
        "");
    f.replicate();
    ChangeProgress.expectAnswer(f, second);
    expect(
        "s1 got two changes, and all servers have both.",
        "The answer to the second change",
        f.answer(second),
        "4: s1 s2 s4(nonvoter)");
  }

  /** Plays the two removals of page 3.1, which both wait for the leader's first commit. */
  private static void checkTwoChangesInOneTurn() {
    MembershipFixture f = group(4).start().lead();
    f.remove("s4");
    f.remove("s3");
    f.replicate();
    expectAtMost(
        "The removals of s4 and s3 both waited for the first commit of s1, so the queue offered them in one turn.",
        "The number of changes that s1 began",
        f.log.lastIndex() - 2,
        1);
    f.persist();
    f.hasAll("s4");
    expectAtMost(
        "The removal of s3 waits for that of s4, which only s1 and the removed s4 have.",
        "The number of changes that s1 began",
        f.log.lastIndex() - 2,
        1);
  }

  /**
   * Thesis 4.1, as corrected in 2015: an earlier leader may have appended a change that this leader
   * does not know. If the change of the earlier leader could still be committed, there would be two
   * changes at once.
   */
  @Points(1)
  @Exercise("3.1")
  @Rule("MC-2")
  @Bugs("M01")
  @Test
  void newLeaderMakesNoChangeBeforeItsFirstCommit() {
    MembershipFixture f = group(4).start().lead();
    long remove = f.remove("s4");
    f.persist();
    f.hasAll("s2");
    expect(
        "The new leader s1 was asked to remove s4. Two of four servers have its no-op.",
        "The last index of s1",
        f.log.lastIndex(),
        2);
    expect(
        "The new leader s1 was asked to remove s4. Two of four servers have its no-op.",
        "The configuration of s1",
        f.latest(),
        "s1 s2 s3 s4");
    checkChangeAfterReelection(2, "s3");
    checkChangeAfterReelection(4, "s2", "s5");
    f.hasAll("s3");
    ChangeProgress.expectEntry(f, 3, "s1 has committed an entry of its term, and a change waits.");
    expect(
        "The removal of s4 waited for the no-op, which three of four servers have.",
        "The configuration of s1",
        f.latest(),
        "s1 s2 s3");
    f.replicate();
    ChangeProgress.expectAnswer(f, remove);
    expect(
        "All servers have the removal of s4.",
        "The answer to the change",
        f.answer(remove),
        "3: s1 s2 s3");
  }

  /** Checks that neither a commit of an earlier term nor a nonvoter lets a change begin. */
  private static void checkChangeAfterReelection(int voters, String... followersWithNoOp) {
    MembershipFixture f = groupWithNonvoter(voters).start().leadSettled();
    f.deposed();
    f.lead();
    long noOp = f.log.lastIndex();
    f.remove("s2");
    f.persist();
    for (String follower : followersWithNoOp) {
      f.has(follower, noOp);
    }
    expect(
        "s1 has committed entries in an earlier term, leads again, and was asked to remove s2.\n"
            + "Only half of the "
            + voters
            + " voters and a nonvoter have its new no-op.",
        "The number of changes that s1 began",
        f.log.lastIndex() - noOp,
        0);
  }

  /**
   * The change of an earlier leader is committed together with the no-op of the new leader. Before
   * this commit, the new leader makes no other change.
   */
  @Test
  void newLeaderFirstCommitsChangeOfEarlierLeader() {
    Entry earlier = configuration(2, 2, voters(4));
    MembershipFixture f = group(3).log(configuration(1, 1, voters(3)), earlier).start().lead();
    assertThat(f.latest()).isEqualTo("s1 s2 s3 s4");
    long remove = f.remove("s2");
    f.persist();
    f.hasAll("s2");
    assertThat(f.replication.commitIndex())
        .as("commitIndex when two of four voters have the entry")
        .isZero();
    f.hasAll("s4");
    assertThat(f.replication.commitIndex()).isEqualTo(3);
    assertThat(f.latest()).isEqualTo("s1 s3 s4");
    f.replicate();
    assertThat(f.answer(remove)).isEqualTo("4: s1 s3 s4");
  }

  /**
   * §6: a server uses the newest configuration in its log, whether or not it is committed. This
   * test covers the leader.
   */
  @Points(1)
  @Exercise({"3.2", "3.1"})
  @Rule("MC-3")
  @Bugs("M03")
  @Test
  void changeIsCommittedByMajorityOfNewConfiguration() {
    MembershipFixture f = group(3).start().leadSettled();
    long remove = f.remove("s3");
    f.persist();
    f.hasAll("s3");
    expect(
        "The removed s3 has acknowledged its removal, but s2 has not.",
        "The answer to the change",
        f.answer(remove),
        "");
    f.hasAll("s2");
    ChangeProgress.expectAnswer(f, remove);
    expect(
        "The new voters s1 and s2 have the removal of s3 on disk.",
        "The answer to the change",
        f.answer(remove),
        "3: s1 s2");
  }

  /**
   * §6: a server uses the newest configuration in its log, whether or not it is committed. This
   * test covers a follower.
   */
  @Points(1)
  @Exercise("3.2")
  @Rule("MC-3")
  @Bugs("M03")
  @Test
  void followerUsesConfigurationBeforeItIsCommitted() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 0, configuration(2, 2, voters(5)));
    expect(
        "Follower s1 got an uncommitted configuration of five voters.",
        "The number of its members",
        f.history.members().size(),
        5);
    f.campaign();
    f.receive(MembershipFixture.vote("s2", 3));
    expect(
        "s1 has two votes, and its newest configuration has five voters.",
        "The role of s1",
        f.core.role(),
        Role.CANDIDATE);
    f.receive(MembershipFixture.vote("s4", 3));
    HarmlessFailure.throwIf(
        f.core.role() == Role.CANDIDATE, "s1 has three of five votes. It must become the leader.");
    expect(
        "s1 has three votes, and its newest configuration has five voters.",
        "The role of s1",
        f.core.role(),
        Role.LEADER);
  }

  /**
   * The configuration of a server may be out of date. So a server votes even if its own
   * configuration gives it no vote.
   */
  @Test
  void serverVotesEvenIfItsConfigurationGivesItNoVote() {
    MembershipFixture f =
        group(3).log(configuration(1, 1, configuration(voter("s2"), nonvoter("s1")))).start();
    f.pass(2 * T);
    f.receive(requestVote("s2", 2, 1, 1));
    assertThat(f.core.votedFor()).isEqualTo("s2");
    MembershipFixture empty = MembershipFixture.empty().start();
    empty.pass(2 * T);
    empty.receive(requestVote("s2", 2, 1, 1));
    assertThat(empty.core.votedFor()).isEqualTo("s2");
  }

  /** §6: if a configuration is truncated, the server returns to the previous one. */
  @Points(1)
  @Exercise("3.2")
  @Rule("MC-3")
  @Bugs("B7")
  @Test
  void truncatedConfigurationIsNoLongerUsed() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 0, configuration(2, 2, voters(4)));
    expect(
        "Follower s1 got an uncommitted entry that adds s4.",
        "The configuration of s1",
        f.latest(),
        "s1 s2 s3 s4");
    f.append(3, 1, 1, 0, command(2, 3));
    assertThat(f.latest())
        .withFailMessage(
            "A new leader overwrote the entry that added s4. s1 uses %s, but should use s1 s2 s3.",
            f.latest())
        .isEqualTo("s1 s2 s3");
    assertThat(f.history.members())
        .withFailMessage(
            "A new leader overwrote the entry that added s4.\n"
                + "The members are %s, but should be [s1, s2, s3].",
            f.history.members())
        .containsExactly("s1", "s2", "s3");
    checkTruncationOfOneOfTwoConfigurations();
    HarmlessFailure.throwIf(
        !f.announced.equals(List.of("2/0", "1/0")),
        "s1 got a configuration at index 2, and a new leader overwrote it.\n"
            + "Its notices (latest/committed index) are %s, but should be [2/0, 1/0]."
                .formatted(f.announced));
  }

  /** Overwrites the removal of s5, as on page 3.1, but not the change before that removal. */
  private static void checkTruncationOfOneOfTwoConfigurations() {
    MembershipFixture f = groupWithNonvoter(4).start();
    f.append(
        2, 1, 1, 0, command(2, 2), configuration(3, 2, voters(5)), configuration(4, 2, voters(4)));
    String got = "s1 got one message in which entry 3 gives s5 a vote, and entry 4 removes s5.";
    expect(got, "The configuration of s1", f.latest(), "s1 s2 s3 s4");
    f.append(3, 3, 2, 0, command(4, 3));
    expect(
        got + "\nA new leader overwrote only entry 4, so entry 3 counts again.",
        "The configuration of s1",
        f.latest(),
        "s1 s2 s3 s4 s5");
  }

  /**
   * An operator recovered two servers, each with its own log. The log of this one had ended with an
   * uncommitted change, so the truncation removes two configurations.
   */
  @Test
  void truncationAfterStartCanRemoveSeveralConfigurations() {
    MembershipFixture f =
        group(3)
            .log(
                configuration(1, 1, voters(3)),
                configuration(2, 2, voters(4)),
                configuration(3, 1_000_002, voters(2)))
            .start();
    assertThat(f.history.members()).hasSize(2);
    f.append(1_000_003, 1, 1, 0, command(2, 1_000_003));
    assertThat(f.latest()).isEqualTo("s1 s2 s3");
  }

  @Test
  void oneMessageCanReplaceConfiguration() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 0, configuration(2, 2, voters(4)), command(3, 2));
    f.append(3, 1, 1, 2, configuration(2, 3, configuration(voter("s1"), voter("s2"))));
    assertThat(f.latest()).isEqualTo("s1 s2");
    assertThat(f.history.committedIndex()).isEqualTo(2);
    assertThat(f.announced).endsWith("2/2");
  }

  @Test
  void changeWithOutdatedPrevIndexIsRefused() {
    MembershipFixture f = group(3).start().leadSettled();
    long first = f.change(new Change.RemoveServer("s3"), 1, MembershipFixture.NEVER);
    long second = f.change(new Change.RemoveServer("s2"), 1, MembershipFixture.NEVER);
    f.replicate();
    assertThat(f.answer(first)).isEqualTo("3: s1 s2");
    assertThat(f.answer(second))
        .isEqualTo("CONFLICT: the configuration is that of index 3 and no longer that of index 1");
    assertThat(f.latest()).isEqualTo("s1 s2");
    long third = f.change(new Change.RemoveServer("s2"), 3, MembershipFixture.NEVER);
    f.replicate();
    assertThat(f.answer(third)).isEqualTo("4: s1");
  }

  /**
   * The conflict is reported even if the change would have no effect, because the caller does not
   * know the current configuration.
   */
  @Test
  void outdatedPrevIndexIsReportedEvenIfNothingWouldChange() {
    MembershipFixture f = group(3).start().leadSettled();
    long nothing = f.change(new Change.RemoveServer("s9"), 7, MembershipFixture.NEVER);
    assertThat(f.answer(nothing))
        .isEqualTo("CONFLICT: the configuration is that of index 1 and no longer that of index 7");
  }

  @Test
  void changeWithoutEffectWritesNoEntry() {
    MembershipFixture f = group(3).start().leadSettled();
    assertThat(f.answer(f.addVoter("s3"))).isEqualTo("1 unchanged: s1 s2 s3");
    assertThat(f.answer(f.addNonvoter("s3"))).isEqualTo("1 unchanged: s1 s2 s3");
    assertThat(f.answer(f.remove("s9"))).isEqualTo("1 unchanged: s1 s2 s3");
    assertThat(f.answer(f.demote("s9"))).isEqualTo("1 unchanged: s1 s2 s3");
    assertThat(f.log.lastIndex()).isEqualTo(2);
    assertThat(f.unsynced).isEmpty();
  }

  @Test
  void lastVoterCannotBeRemovedOrDemoted() {
    MembershipFixture f =
        group(1).log(configuration(1, 1, configuration(voter("s1"), nonvoter("s2")))).start();
    f.leadSettled();
    assertThat(f.answer(f.remove("s1")))
        .isEqualTo("INVALID: remove s1: at least one voter is needed");
    assertThat(f.answer(f.demote("s1")))
        .isEqualTo("INVALID: demote s1: at least one voter is needed");
    assertThat(f.core.role()).isEqualTo(Role.LEADER);
  }

  @Test
  void duplicateAddressAndInvalidIdAreRefused() {
    MembershipFixture f = group(3).start().leadSettled();
    assertThat(f.answer(f.change(new Change.AddVoter("s4", "s3"))))
        .isEqualTo("INVALID: add voter s4: two servers have the address s3");
    assertThat(f.answer(f.change(new Change.AddNonvoter("s2", "s3"))))
        .isEqualTo("INVALID: add nonvoter s2: two servers have the address s3");
    assertThat(f.answer(f.addVoter("two words"))).startsWith("INVALID: add voter two words: ");
    assertThat(f.log.lastIndex()).isEqualTo(2);
  }

  /** A refused change does not block the changes that wait behind it. */
  @Test
  void waitingChangesAreMadeInOrder() {
    MembershipFixture f = group(3).start().lead();
    List<Long> asked = new ArrayList<>();
    asked.add(f.addNonvoter("s4"));
    asked.add(f.change(new Change.AddNonvoter("s5", "s4")));
    asked.add(f.addNonvoter("s4"));
    asked.add(f.addNonvoter("s5"));
    assertThat(f.core.describe()).endsWith(" changesWaiting=4");
    f.replicate();
    f.replicate();
    f.replicate();
    assertThat(asked.stream().map(f::answer))
        .containsExactly(
            "3: s1 s2 s3 s4(nonvoter)",
            "INVALID: add nonvoter s5: two servers have the address s4",
            "3 unchanged: s1 s2 s3 s4(nonvoter)",
            "4: s1 s2 s3 s4(nonvoter) s5(nonvoter)");
  }

  @Test
  void followerAndCandidateRefuseChanges() {
    MembershipFixture f = group(3).start();
    assertThat(f.answer(f.remove("s3"))).isEqualTo("NOT_LEADER: not the leader");
    f.campaign();
    assertThat(f.answer(f.remove("s3"))).isEqualTo("NOT_LEADER: not the leader");
    assertThat(f.log.lastIndex()).isEqualTo(1);
  }

  @Test
  void changeIsRefusedIf64OthersWait() {
    MembershipFixture f = group(3).start().lead();
    List<Long> asked = new ArrayList<>();
    for (int i = 0; i < 65; i++) {
      asked.add(f.remove("s9"));
    }
    assertThat(f.answer(asked.get(63))).isEmpty();
    assertThat(f.answer(asked.get(64))).isEqualTo("BUSY: 64 changes wait for their turn");
    f.replicate();
    assertThat(f.answer(asked.get(63))).startsWith("1 unchanged");
  }

  /**
   * Operators often add a server when the group is busy, and then the log may have no room for a
   * change.
   */
  @Points(1)
  @Exercise("3.1")
  @Rule("MC-1")
  @Bugs("M02-room")
  @Test
  void changeAndItsSuccessorsWaitForRoomInLog() {
    MembershipFixture f = group(3).bounds(tight()).start().leadSettled();
    f.propose("x".repeat(40));
    long first = f.remove("s3");
    long second = f.remove("s9");
    expect(
        "s1 was asked to remove s3, but its log has no room.",
        "The answer to the first change",
        f.answer(first),
        "");
    assertThat(f.answer(second))
        .withFailMessage(
            "The first of two changes waits for room in the log.\n"
                + "The second got the answer \"%s\", but should wait, too.",
            f.answer(second))
        .isEmpty();
    expect(
        "s1 was asked to remove s3, but its log has no room.",
        "The configuration of s1",
        f.latest(),
        "s1 s2 s3");
    f.replicate();
    ChangeProgress.expectEntry(f, 4, "A change waits, and the log has room again.");
    expect(
        "The removal of s3 waited for room in the log, and the log has room again.",
        "The configuration of s1",
        f.latest(),
        "s1 s2");
    f.replicate();
    ChangeProgress.expectAnswer(f, first);
    ChangeProgress.expectAnswer(f, second);
    expect(
        "All servers have the removal of s3. The second change removes the unknown s9.",
        "The answer to the first change",
        f.answer(first),
        "4: s1 s2");
    expect(
        "All servers have the removal of s3. The second change removes the unknown s9.",
        "The answer to the second change",
        f.answer(second),
        "4 unchanged: s1 s2");
  }

  @Test
  void additionOfVoterWaitsForRoomInLog() {
    MembershipFixture f = group(1).bounds(tight()).start().leadSettled();
    f.propose("x".repeat(40));
    long add = f.addVoter("s2");
    assertThat(f.latest()).isEqualTo("s1");
    f.replicate();
    assertThat(f.latest()).isEqualTo("s1 s2(nonvoter)");
    f.replicate();
    f.replicate();
    assertThat(f.answer(add)).isEqualTo("5: s1 s2");
  }

  @Test
  void changeTimesOutIfLogHasNoRoom() {
    MembershipFixture f = group(3).bounds(tight()).start().leadSettled();
    f.propose("x".repeat(40));
    long remove = f.change(new Change.RemoveServer("s3"), 0, f.now + 20 * MS);
    assertThat(f.effects.wakeAt()).isLessThanOrEqualTo(f.now + 20 * MS);
    f.pass(20 * MS);
    assertThat(f.answer(remove)).isEqualTo("TIMEOUT: its turn did not come in time");
    f.replicate();
    assertThat(f.latest()).isEqualTo("s1 s2 s3");
  }

  /** A configuration that is larger than the limit must not block the changes behind it. */
  @Test
  void configurationLargerThanLimitIsRefused() {
    MembershipFixture f = group(3).bounds(tight()).start().leadSettled();
    long large = f.change(new Change.AddNonvoter("s4", "a".repeat(60)));
    long remove = f.remove("s3");
    assertThat(f.answer(large)).startsWith("INVALID: ").endsWith(" at most 60 are taken");
    f.replicate();
    assertThat(f.answer(remove)).isEqualTo("3: s1 s2");
  }

  /** Returns limits that allow 60 bytes of uncommitted entries. */
  private static ReplicationConfig tight() {
    return new ReplicationConfig(1 << 20, 100, 1 << 20, 60, 60, 1 << 20, 1 << 20);
  }

  @Test
  void waitingChangeTimesOut() {
    MembershipFixture f = group(3).start().lead();
    long wait = f.change(new Change.RemoveServer("s3"), 0, f.now + 20 * MS);
    assertThat(f.effects.wakeAt()).isLessThanOrEqualTo(f.now + 20 * MS);
    f.pass(19 * MS);
    assertThat(f.answer(wait)).isEmpty();
    f.pass(MS);
    assertThat(f.answer(wait)).isEqualTo("TIMEOUT: its turn did not come in time");
    f.replicate();
    assertThat(f.latest()).as("configuration after the change has timed out").isEqualTo("s1 s2 s3");
  }

  @Test
  void loggedChangeTimesOutIfItIsNotCommitted() {
    MembershipFixture f = group(3).start().leadSettled();
    long remove = f.change(new Change.RemoveServer("s3"), 0, f.now + 20 * MS);
    assertThat(f.effects.wakeAt()).isLessThanOrEqualTo(f.now + 20 * MS);
    f.pass(20 * MS);
    assertThat(f.answer(remove)).isEqualTo("TIMEOUT (LOGGED 3): it is not committed yet");
    long next = f.addNonvoter("s4");
    assertThat(f.latest())
        .as("configuration while the first change is still uncommitted")
        .isEqualTo("s1 s2");
    f.replicate();
    assertThat(f.history.committedIndex()).isEqualTo(3);
    f.replicate();
    assertThat(f.answer(next)).isEqualTo("4: s1 s2 s4(nonvoter)");
  }

  @Test
  void deposedLeaderAnswersAllWaitingCallers() {
    MembershipFixture f = group(3).start().leadSettled();
    long logged = f.remove("s3");
    long waiting = f.addNonvoter("s4");
    f.deposed();
    assertThat(f.answer(logged))
        .isEqualTo(
            "LEADERSHIP_LOST (LOGGED 3): leadership was lost before it was committed: its outcome"
                + " is unknown");
    assertThat(f.answer(waiting)).isEqualTo("LEADERSHIP_LOST: leadership was lost");
    f.leadSettled();
    assertThat(f.history.committedIndex())
        .as("index of the committed configuration: the removal was committed after all")
        .isEqualTo(3);
    long next = f.addNonvoter("s4");
    f.replicate();
    assertThat(f.answer(next)).isEqualTo("5: s1 s2 s4(nonvoter)");
  }
}
