package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.actions;
import static io.raftlessons.core.CoreFixture.kinds;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtMost;
import static io.raftlessons.replication.ReplicationFixture.entry;
import static io.raftlessons.replication.ReplicationFixture.group;
import static io.raftlessons.replication.ReplicationFixture.labels;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.core.ChangingElectorate;
import io.raftlessons.core.ChangingElectorate.Loss;
import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Tests when a leader counts an entry as committed (Figure 2, Rules for Leaders; §5.3, §5.4.2). */
class CommitTest {
  /** Descriptions of the cases in which the server was too cautious. A test reports them last. */
  private final List<String> tooCautious = new ArrayList<>();

  private static long commit(ReplicationFixture f) {
    return f.replication.commitIndex();
  }

  /** Checks the commit index. A leader that commits too little is slow, but loses nothing. */
  private void assertCommits(ReplicationFixture f, long index, String situation) {
    String sentence =
        String.format(
            Locale.ROOT,
            "%s.\nThe leader committed up to entry %d, but it must commit up to entry %d.",
            situation,
            commit(f),
            index);
    assertThat(commit(f) > index).withFailMessage(sentence).isFalse();
    if (commit(f) < index) {
      tooCautious.add(sentence);
    }
  }

  /**
   * Checks the commit index of a leader that has four entries of its term.
   *
   * @param nonvoter the member without a vote, or "" if all members vote
   * @param onDisk how many entries s1, s2 and so on have on disk
   */
  private void assertCommitsWithDisks(long index, String nonvoter, List<Integer> onDisk) {
    ChangingElectorate electorate = new ChangingElectorate(servers(onDisk.size()));
    ReplicationFixture f = group(onDisk.size()).electorate(electorate).start().lead().requireNoop();
    if (!nonvoter.isEmpty()) {
      electorate.nonvoter(nonvoter);
    }
    assertCommitsFourEntries(
        f, index, nonvoter.isEmpty() ? "" : nonvoter + " has no vote.\n", onDisk);
  }

  /** Checks the same for a leader that has removed itself, and for one that has demoted itself. */
  private void assertCommitsWithoutOwnVote(long index, List<Integer> onDisk) {
    for (Loss loss : Loss.values()) {
      ChangingElectorate electorate = new ChangingElectorate(servers(onDisk.size()));
      ReplicationFixture f =
          group(onDisk.size()).electorate(electorate).start().lead().requireNoop();
      assertCommitsFourEntries(f, index, electorate.takeVote("s1", loss) + "\n", onDisk);
    }
  }

  private void assertCommitsFourEntries(
      ReplicationFixture f, long index, String whoVotes, List<Integer> onDisk) {
    List<String> members = servers(onDisk.size());
    String situation =
        "%sLeader s1 has appended four entries. The disks of %s end at the indexes %s"
            .formatted(whoVotes, members, onDisk);
    for (String data : List.of("a", "b", "c")) {
      f.propose(data);
    }
    while (f.log.persistedIndex() < onDisk.get(0)) {
      f.persistOne();
    }
    for (int i = 1; i < members.size(); i++) {
      f.success(members.get(i), 0, onDisk.get(i));
    }
    assertCommits(f, index, situation);
  }

  /** Checks the matchIndex of s2. A leader that counts too little is slow, but loses nothing. */
  private void assertMatches(ReplicationFixture f, long index, String situation) {
    long match = f.replication.progress("s2").matchIndex();
    expectAtMost(situation, "The matchIndex of s2", match, index);
    if (match < index) {
      tooCautious.add(
          situation + "\nThe matchIndex of s2 is " + match + ", but should be " + index + ".");
    }
  }

  /** §8: without an entry of its own term a new leader cannot commit anything. */
  @Points(1)
  @Exercise("2.1")
  @Rule("UN-4")
  @Bugs("B2")
  @Test
  void newLeaderAppendsANoopAndSendsItToAll() {
    ReplicationFixture f = group(3).log(1, 2).start().lead();
    assertThat(f.terms())
        .withFailMessage(
            "s1 won term 3. Its log has the terms %s, but should have [1, 2, 3], ending with a no-op.",
            f.terms())
        .containsExactly(1L, 2L, 3L);
    Entry noop = f.log.get(3);
    expect(
        "s1 became the leader with a log that ends at index 2 in term 2.",
        "The type of entry 3",
        noop.getType(),
        Entry.Type.NOOP);
    expect(
        "s1 became the leader with a log that ends at index 2 in term 2.",
        "The list of entries that it writes",
        labels(f.unsynced.element().entries()),
        List.of("3:3"));
    for (String peer : List.of("s2", "s3")) {
      AppendEntries first = f.onlySentTo(peer);
      expect(
          "s1 became the leader with a log that ends at index 2 in term 2.",
          "The prevLogIndex of its first message",
          first.getPrevLogIndex(),
          2);
      expect(
          "s1 became the leader with a log that ends at index 2 in term 2.",
          "The prevLogTerm of its first message",
          first.getPrevLogTerm(),
          2);
      expect(
          "s1 became the leader with a log that ends at index 2 in term 2.",
          "The list of entries in its first message",
          labels(first.getEntriesList()),
          List.of("3:3"));
      expect(
          "s1 became the leader with a log that ends at index 2 in term 2.",
          "The leaderCommit of its first message",
          first.getLeaderCommit(),
          0);
    }
    assertThat(kinds(f.effects))
        .withFailMessage(
            "s1 became the leader and did %s.\n"
                + "It should send at once, write the no-op, and report its role.",
            actions(f.effects))
        .containsOnly("SendNow", "WriteLog", "RoleChanged");
  }

  @Test
  void entryCommitsWhenAMajorityHasItOnDisk() {
    ReplicationFixture f = group(3).start().lead();
    f.persist();
    assertThat(commit(f)).isZero();
    f.hasAll("s3");
    assertThat(commit(f)).isEqualTo(1);
    assertThat(f.handedOutIndexes()).containsExactly(1L);
  }

  /**
   * Figure 2, persistent state: the leader counts itself only when the entry is on its disk, like
   * every follower.
   */
  @Points(1)
  @Exercise({"2.5", "2.1", "2.4"})
  @Rule("PS-1")
  @Bugs("R08-leader")
  @Test
  void leaderCountsItsOwnEntriesOnlyWhenTheyAreOnDisk() {
    ChangingElectorate electorate = new ChangingElectorate(servers(3));
    ReplicationFixture f = group(3).electorate(electorate).start().lead().requireNoop();
    electorate.nonvoter("s4");
    f.hasAll("s2");
    expect("Of three voters, only s2 has entry 1 on disk.", "The commitIndex of s1", commit(f), 0);
    f.persist();
    assertCommits(f, 1, "Two of three voters have entry 1 on disk");

    assertCommitsWithDisks(2, "", List.of(2, 3, 1));
    assertCommitsWithDisks(2, "", List.of(2, 4));
    // Thesis 10.2.1: a majority of followers commits while the leader's disk hangs.
    assertCommitsWithDisks(1, "", List.of(0, 1, 1));
    assertCommitsWithDisks(3, "", List.of(1, 4, 3));
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  /** Thesis 10.2.1: the leader may be the last server that has the entry on disk. */
  @Test
  void majorityOfFollowersCommitsWithoutTheLeadersDisk() {
    ReplicationFixture f = group(3).start().lead();
    f.hasAll("s2");
    f.hasAll("s3");
    assertThat(commit(f)).isEqualTo(1);
    assertThat(f.log.persistedIndex()).isZero();
    assertThat(f.handedOutIndexes()).containsExactly(1L);
    f.persist();
    assertThat(commit(f)).isEqualTo(1);
  }

  @Points(1)
  @Exercise({"2.5", "2.1"})
  @Rule("PS-1")
  @Bugs("R08-leader")
  @Test
  void singleVoterCommitsWhenTheEntryIsOnItsDisk() {
    ReplicationFixture f = group(1).start().lead().requireNoop();
    expect(
        "The only voter s1 appended entry 1, which is not on disk yet.",
        "The commitIndex of s1",
        commit(f),
        0);
    f.persist();
    assertCommits(f, 1, "The only voter has entry 1 on disk");
    f.propose("a");
    assertCommits(f, 1, "The only voter has entry 1 on disk, but not entry 2");
    f.persist();
    assertCommits(f, 2, "The only voter has entry 2 on disk");
    assertCommitsWithDisks(2, "s2", List.of(2, 4));
    assertCommitsWithDisks(4, "s2", List.of(4, 0));
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  /**
   * Half of the voters are no majority, and the copy of a nonvoter does not count, not even the
   * leader's own.
   */
  @Points(1)
  @Exercise({"2.5", "2.1", "2.4"})
  @Rule("LD-4")
  @Bugs("R01-half")
  @Test
  void entryInAGroupOfFourCommitsWithThreeCopies() {
    ReplicationFixture f = group(4).start().lead().requireNoop();
    f.persist();
    f.hasAll("s2");
    assertThat(commit(f))
        .withFailMessage(
            "Two of four servers have entry 1. The commitIndex is %s, but should stay 0.",
            commit(f))
        .isZero();
    f.hasAll("s2");
    expect(
        "Of four servers, s1 and s2 have entry 1, and s2 acknowledged it twice.",
        "The commitIndex of s1",
        commit(f),
        0);
    f.hasAll("s4");
    assertCommits(f, 1, "Three of four servers have entry 1 on disk");

    assertCommitsWithDisks(2, "", List.of(4, 1, 3, 2));
    assertCommitsWithDisks(1, "", List.of(4, 1));
    assertCommitsWithDisks(2, "s3", List.of(4, 2, 4));
    assertCommitsWithDisks(2, "s4", List.of(4, 1, 2, 4));
    assertCommitsWithoutOwnVote(2, List.of(4, 2));
    assertCommitsWithoutOwnVote(3, List.of(1, 3));
    assertCommitsWithoutOwnVote(1, List.of(4, 1, 3));
    assertCommitsWithoutOwnVote(2, List.of(4, 1, 3, 2));
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  /** One answer can acknowledge several entries, and the leader may have appended more. */
  @Points(1)
  @Exercise({"2.5", "2.1", "2.4"})
  @Rule("LD-4")
  @Bugs({"R01-one", "R01-last"})
  @Test
  void leaderCommitsEveryEntryThatAMajorityHasInOneStep() {
    ReplicationFixture f = group(3).start().leadSettled();
    for (String data : List.of("a", "b", "c", "d")) {
      f.propose(data);
    }
    f.persist();
    // The core repeats the end of a step after each commit, so the test looks after the first time.
    f.step(
        step -> {
          f.replication.progress("s2").acknowledged(4);
          f.replication.endOfStep(step);
          assertCommits(
              f,
              4,
              "The leader and s2 have entries 1 to 4 on disk, and advanceCommit is called once");
        });
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  @Test
  void entryInAGroupOfFiveCommitsWithThreeCopies() {
    ReplicationFixture f = group(5).start().leadSettled();
    for (String data : List.of("a", "b", "c", "d")) {
      f.propose(data);
    }
    f.success("s2", 1, 3);
    f.success("s3", 1, 2);
    assertThat(commit(f)).isEqualTo(1);
    f.success("s4", 1, 1);
    assertThat(commit(f)).isEqualTo(2);
    f.persist();
    assertThat(commit(f)).isEqualTo(3);
  }

  @Test
  void answersOfNonMembersDoNotCount() {
    ReplicationFixture f = group(3).start().lead();
    f.persist();
    f.hasAll("s9");
    assertThat(commit(f)).isZero();
  }

  /** An answer acknowledges only the entries of its request, not those that were sent later. */
  @Points(3)
  @Exercise({"2.4", "2.1"})
  @Rule({"LD-3", "UN-21"})
  @Bugs("R05")
  @Test
  void answerCountsOnlyForTheEntriesOfItsRequest() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.propose("a");
    f.propose("b");
    f.persist();
    f.success("s2", 1, 1);
    assertCommits(f, 2, "The leader has entries 1 to 3 on disk, and s2 acknowledges entry 2");
    assertMatches(f, 2, "The leader has entries 1 to 3, and s2 acknowledged entry 2.");
    f.success("s2", 1, 1);
    assertMatches(f, 2, "The leader has entries 1 to 3, and s2 acknowledged entry 2 twice.");
    f.success("s2", 1, 0);
    assertMatches(
        f, 2, "s2 acknowledged entry 2, and then an older heartbeat with prevLogIndex 1.");
    assertAnswersCountAfterLostAnswers();
    assertAnswerWithoutNewEntriesEndsProbing();
    HarmlessFailure.throwFirstOf(tooCautious);

    // No correct follower sends this answer, so a leader that trusts it endangers no data.
    Throwable thrown = catchThrowable(() -> f.success("s2", 3, 1));
    long match = f.replication.progress("s2").matchIndex();
    HarmlessFailure.throwIf(
        thrown != null || match != 2,
        "s2 acknowledged entry 2, and then entry 4, which the leader does not have.\n"
            + "No correct follower sends such an answer. The leader should ignore it, but "
            + (match != 2 ? "the matchIndex of s2 is " + match : "it threw " + thrown)
            + ".");
  }

  private void assertAnswersCountAfterLostAnswers() {
    ReplicationFixture f = group(3).start().leadSettled();
    for (String data : List.of("a", "b", "c", "d", "e")) {
      f.propose(data);
    }
    String situation = "The leader has sent entries 2 to 6, which are not on its own disk yet.\n";
    f.success("s2", 2, 2);
    assertMatches(f, 4, situation + "s2 acknowledged a message with entries 3 and 4.");
    f.success("s2", 5, 0);
    assertMatches(f, 5, situation + "s2 acknowledged a heartbeat with prevLogIndex 5.");
  }

  /** After a lost probe, only the answer to a heartbeat makes the leader send entries again. */
  private void assertAnswerWithoutNewEntriesEndsProbing() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.propose("a");
    f.rejection("s2", 2, 1, 1);
    f.heartbeat();
    f.success("s2", 1, 0);
    String situation =
        "Entry 2 was lost twice on its way to s2, which then acknowledged entry 1 again.";
    assertMatches(f, 1, situation);
    if (f.replication.progress("s2").state() == Progress.State.PROBE) {
      tooCautious.add(
          situation
              + "\nThe leader ignored this answer, so it never sends entry 2 again."
              + "\nIt should call acknowledged even if matchIndex does not rise.");
    }
  }

  /**
   * Figure 8 (c): the leader of term 4 has replicated entry 2 of term 2 to a majority, and its own
   * entry 3 to no other server. Entry 2 is not committed, because in (d) server S5 can still be
   * elected with an entry of term 3 and overwrite it.
   */
  @Points(2)
  @Exercise({"2.5", "2.1", "2.4"})
  @Rule("LD-4")
  @Bugs("R01")
  @Test
  void figure8_entryOfAnEarlierTermIsNotCommittedByCounting() {
    ReplicationFixture s1 = group(5).term(3).log(1, 2).start().lead().requireNoop();
    expect(
        "s1 had entries of the terms 1 and 2, and became the leader of term 4.",
        "Its log, as terms,",
        s1.terms(),
        List.of(1L, 2L, 4L));
    s1.persist();
    s1.success("s2", 1, 1);
    s1.success("s3", 1, 1);
    HarmlessFailure.throwIfSetUpFailed(
        s1.replication.progress("s3").matchIndex() != 2,
        "s3 acknowledged entry 2, so its matchIndex should be 2.");
    assertThat(commit(s1))
        .withFailMessage(
            "s1 leads term 4, and three of five servers have entry 2 of term 2.\n"
                + "Its commitIndex is %s, but should stay 0.",
            commit(s1))
        .isZero();
    assertThat(s1.handedOut)
        .withFailMessage(
            "A majority has entry 2 of an earlier term, but not the no-op.\n"
                + "s1 handed out entries to apply, but should wait.")
        .isEmpty();

    // Figure 8 (d): S5 is elected and replaces entry 2:2 by 2:3. No client was told that 2:2 was
    // committed.
    ReplicationFixture s3 = group(5).id("s3").term(4).log(1, 2).start();
    s3.append(5, 1, 1, 0, entry(2, 3));
    expect(s3.got(), "Its log, as terms,", s3.terms(), List.of(1L, 3L));

    // A leader commits its own entry when three of five servers have it, although s1 lacks it.
    ReplicationFixture s5 = group(5).id("s5").term(3).log(1, 2).start().lead();
    s5.persist();
    s5.success("s1", 1, 1);
    s5.success("s2", 2, 1);
    s5.success("s3", 2, 1);
    assertCommits(s5, 3, "Three of five servers have entry 3, which is of the current term");

    ReplicationFixture informed = group(3).term(3).log(1, 2).start();
    informed.append(3, 1, 1, 1);
    informed.lead().persist();
    informed.success("s2", 1, 1);
    assertCommits(
        informed,
        1,
        "s1 leads term 4. Entry 1 is committed, and two of three servers have entry 2 of term 2");
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  /**
   * Figure 8 (e): when an entry of term 4 is on a majority, it is committed together with all
   * earlier entries.
   */
  @Test
  void figure8_entryOfTheLeadersTermCommitsAllBeforeIt() {
    ReplicationFixture s1 = group(5).term(3).log(1, 2).start().lead();
    s1.persist();
    s1.success("s2", 2, 1);
    assertThat(commit(s1)).isZero();
    s1.success("s3", 2, 1);
    assertThat(commit(s1)).isEqualTo(3);
    assertThat(s1.handedOutIndexes()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void newCommitIndexIsSentWithTheNextMessages() {
    ReplicationFixture f = group(3).start().lead();
    f.persist();
    f.hasAll("s2");
    f.propose("a");
    assertThat(f.onlySentTo("s2").getLeaderCommit()).isEqualTo(1);
    f.heartbeat();
    assertThat(f.onlySentTo("s2").getLeaderCommit()).isEqualTo(1);
  }

  @Test
  void leaderThatStepsDownCommitsNothingMore() {
    ReplicationFixture f = group(3).start().lead();
    f.persist();
    f.append(9, 0, 0, 0);
    assertThat(f.core.role()).isEqualTo(Role.FOLLOWER);
    f.hasAll("s2");
    f.hasAll("s3");
    assertThat(commit(f)).isZero();
    assertThat(f.core.describe()).doesNotContain("s3=");
    f.heartbeat();
    assertThat(f.sentTo("s2")).isEmpty();
    assertThat(f.effects.wakeAt()).isGreaterThan(f.now);
  }

  /**
   * matchIndex is based on answers of the current term. The matchIndex of an earlier leadership is
   * not valid any more.
   */
  @Test
  void newLeadershipDoesNotKeepMatchIndexes() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.step(s -> s.becomeFollower());
    f.lead();
    assertThat(f.replication.progress("s2").matchIndex()).isZero();
    assertThat(f.replication.progress("s2").nextIndex()).isEqualTo(2);
    f.persist();
    assertThat(commit(f)).isEqualTo(1);
  }
}
