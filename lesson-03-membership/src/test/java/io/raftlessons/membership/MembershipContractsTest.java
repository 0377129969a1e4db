package io.raftlessons.membership;

import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.membership.MembershipFixture.command;
import static io.raftlessons.membership.MembershipFixture.configuration;
import static io.raftlessons.membership.MembershipFixture.group;
import static io.raftlessons.membership.MembershipFixture.nonvoter;
import static io.raftlessons.membership.MembershipFixture.timeoutNow;
import static io.raftlessons.membership.MembershipFixture.voter;
import static io.raftlessons.membership.MembershipFixture.voters;

import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.membership.MembershipEffect.ConfigurationChanged;
import io.raftlessons.wire.ReadIndexReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the cases in the comments of the exercises that a solution easily misses. */
class MembershipContractsTest {
  @Points(1)
  @Exercise("3.1")
  @Rule("MC-6")
  @Bugs("M20")
  @Test
  void leaderThatIsAboutToGoMakesNoChange() {
    MembershipFixture f = group(3).start().lead();
    long first = f.remove("s9");
    f.remove("s2");
    f.transferTo("s3");
    f.replicate();
    expect(
        "The removal of s2 was waiting when s1 began to hand over its leadership. Then s1 committed its first entry.",
        "The configuration of s1",
        f.latest(),
        "s1 s2 s3");
    HarmlessFailure.throwIf(
        !f.answer(first).isEmpty(),
        "A change was waiting when s1 began to hand over its leadership. s1 decided on the change, but should leave it to its successor.");
    MembershipFixture removed = group(3).start().leadSettled();
    removed.remove("s1");
    removed.remove("s2");
    removed.replicate();
    HarmlessFailure.throwIf(
        removed.latest().equals("s3"),
        "Leader s1 has committed its own removal. It appended the removal of s2, but should leave that change to its successor.");
    MembershipFixture demoted = group(4).start().leadSettled();
    demoted.demote("s1");
    demoted.remove("s2");
    demoted.replicate();
    HarmlessFailure.throwIf(
        !demoted.history.votes("s2"),
        "Leader s1 has become a nonvoter. It appended the removal of s2, but should leave that change to its successor.");
  }

  @Points(1)
  @Exercise("3.2")
  @Rule("MC-3")
  @Bugs({"M21", "M21-first", "M21-truncated"})
  @Test
  void eachChangeOfTheLogGivesOneNoticeWithTheNewestConfiguration() {
    MembershipFixture f = group(3).start();
    f.append(
        2, 1, 1, 0, configuration(2, 2, voters(4)), configuration(3, 2, voters(5)), command(4, 2));
    String got = "s1 got one AppendEntries with configurations in the entries 2 and 3.";
    expect(got, "The configuration of s1", f.latest(), "s1 s2 s3 s4 s5");
    int notices = f.effects.of(ConfigurationChanged.class).size();
    f.append(3, 3, 2, 0, command(4, 3));
    expect(
        got + " A new leader overwrote only entry 4.",
        "The configuration of s1",
        f.latest(),
        "s1 s2 s3 s4 s5");
    HarmlessFailure.throwIf(
        notices != 1, got + " It sent " + notices + " notices, but should send one.");
    HarmlessFailure.throwIf(
        !f.effects.of(ConfigurationChanged.class).isEmpty(),
        "A new leader replaced a command in the log of s1 by another command. s1 sent a notice about its configuration, but should send none.");
  }

  @Points(1)
  @Exercise({"3.3", "3.2"})
  @Rule("MC-4")
  @Bugs("M22")
  @Test
  void removedFollowerTellsNoServerToCampaign() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 2, configuration(2, 2, configuration(voter("s2"), voter("s3"))));
    String got = "Follower s1 learned from its leader s2 that its removal is committed.";
    HarmlessFailure.throwIf(
        !f.toldToCampaign().isEmpty(),
        got + " It sent TimeoutNow to " + f.toldToCampaign() + ", but only a leader should.");
    HarmlessFailure.throwIf(
        !f.core.leader().equals("s2"), got + " It forgot its leader, but should still follow s2.");
  }

  @Points(1)
  @Exercise({"3.4", "3.1", "3.2"})
  @Rule("MC-5")
  @Bugs("M23")
  @Test
  void serverThatLacksNothingAfterASlowRoundGetsItsVoteAtOnce() {
    MembershipFixture f = group(3).start().leadSettled();
    f.addVoter("s4");
    f.persist();
    f.hasAll("s2");
    f.pass(T);
    f.hasAll("s4");
    HarmlessFailure.throwIf(
        !f.history.votes("s4"),
        "The first round of s4 took an election timeout, and s4 has the whole log. s1 lets s4 wait, but should judge that s4 has caught up.");
    MembershipFixture complete = MembershipFixture.groupWithNonvoter(2).start().leadSettled();
    complete.addVoter("s3");
    HarmlessFailure.throwIf(
        !complete.history.votes("s3"),
        "The nonvoter s3 had the whole log before its first round. s1 lets s3 wait, but should judge that s3 has caught up.");
  }

  @Points(1)
  @Exercise({"3.6", "3.2"})
  @Rule("MC-11")
  @Bugs("M25")
  @Test
  void timeoutNowIsIgnoredFromAFollowerAndAfterADemotion() {
    MembershipFixture f = group(3).start();
    f.append(2, 1, 1, 0);
    f.receive(timeoutNow("s3", 2));
    expect(
        "s1 follows s2, and got TimeoutNow from s3.",
        "The role of s1",
        f.core.role(),
        Role.FOLLOWER);
    f.append(
        2, 1, 1, 0, configuration(2, 2, configuration(voter("s2"), voter("s3"), nonvoter("s1"))));
    f.receive(timeoutNow("s2", 2));
    expect(
        "The newest configuration in the log of s1 takes its vote away. Then s1 got TimeoutNow from its leader.",
        "The role of s1",
        f.core.role(),
        Role.FOLLOWER);
  }

  @Points(1)
  @Exercise("3.7")
  @Rule("UN-6")
  @Bugs("M26")
  @Test
  void noLeaseIfLeasesAreOffOrAfterStepDown() {
    ReadFixture off = ReadFixture.of(1, ReadOptions.DEFAULTS).leadSettled();
    off.read(1, ReadLevel.LEASE);
    ReadFixture f = ReadFixture.of(3, ReadFixture.LEASES).leadSettled();
    f.answer("s2", f.heartbeat());
    f.read(1, ReadLevel.LEASE);
    long before = f.reads.served().byLease();
    f.hear("s3", f.core.currentTerm() + 1);
    f.read(2, ReadLevel.LEASE);
    expect(
        "s1 had a lease, then heard the leader of a later term, and then got a read.",
        "The number of reads that s1 has served by lease since then",
        f.reads.served().byLease() - before,
        0);
    // No other server can replace the only voter, so its read is not stale.
    HarmlessFailure.throwIf(
        off.reads.served().byLease() > 0,
        "options.leaseReads() is false, and s1, the only voter, got a read. It served the read by lease, but should not.");
  }

  @Points(1)
  @Exercise("3.8")
  @Rule("UN-62")
  @Bugs("M27")
  @Test
  void followerRefusesARequestForAReadIndex() {
    ReadFixture f = ReadFixture.of(3, ReadOptions.DEFAULTS);
    f.hear("s2", 2);
    f.ask("s3", 9);
    List<Boolean> ready = f.toldTo("s3").stream().map(ReadIndexReply::getReady).toList();
    expect(
        "Follower s1 got a request for a read index from s3.",
        "The number of read indexes that s1 sent",
        ready.stream().filter(Boolean::booleanValue).count(),
        0);
    HarmlessFailure.throwIf(
        ready.isEmpty(),
        "Follower s1 got a request for a read index from s3. It did not answer, but should refuse the request.");
  }
}
