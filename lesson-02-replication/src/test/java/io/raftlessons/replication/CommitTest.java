package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.actions;
import static io.raftlessons.core.CoreFixture.kinds;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.replication.ReplicationFixture.entry;
import static io.raftlessons.replication.ReplicationFixture.group;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.core.ChangingElectorate;
import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.Entry;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Tests when a leader counts an entry as committed (Figure 2, Rules for Leaders; §5.3, §5.4.2). */
class CommitTest {
  private static long commit(ReplicationFixture f) {
    return f.replication.commitIndex();
  }

  /** Checks the commit index. A leader that commits too little is slow, but loses nothing. */
  private static void assertCommits(ReplicationFixture f, long index, String situation) {
    String sentence =
        String.format(
            Locale.ROOT,
            "%s.\nThe leader committed up to entry %d, but it must commit up to entry %d.",
            situation,
            commit(f),
            index);
    HarmlessFailure.throwIf(commit(f) < index, sentence);
    assertThat(commit(f)).withFailMessage(sentence).isEqualTo(index);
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
        f.unsynced.element().entries(),
        List.of(noop));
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
          first.getEntriesList(),
          List.of(noop));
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
    ReplicationFixture f = group(3).electorate(electorate).start().lead();
    electorate.nonvoter("s4");
    f.hasAll("s2");
    expect("Of three voters, only s2 has entry 1 on disk.", "The commitIndex of s1", commit(f), 0);
    f.persist();
    assertCommits(f, 1, "Two of three voters have entry 1 on disk");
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
    ReplicationFixture f = group(1).start().lead();
    expect(
        "The only voter s1 appended entry 1, which is not on disk yet.",
        "The commitIndex of s1",
        commit(f),
        0);
    f.persist();
    assertCommits(f, 1, "The only voter has entry 1 on disk");
    f.propose("a");
    expect(
        "The only voter s1 has entry 1 on disk, but not entry 2.",
        "The commitIndex of s1",
        commit(f),
        1);
    f.persist();
    assertCommits(f, 2, "The only voter has entry 2 on disk");
  }

  /** Two of four servers are no majority. */
  @Points(1)
  @Exercise({"2.5", "2.1", "2.4"})
  @Rule("LD-4")
  @Bugs("R01-half")
  @Test
  void entryInAGroupOfFourCommitsWithThreeCopies() {
    ReplicationFixture f = group(4).start().lead();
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
    expect(
        "The leader has entries 1 to 3, and s2 acknowledged entry 2.",
        "The matchIndex of s2",
        f.replication.progress("s2").matchIndex(),
        2);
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
    ReplicationFixture s1 = group(5).term(3).log(1, 2).start().lead();
    expect(
        "s1 had entries of the terms 1 and 2, and became the leader of term 4.",
        "Its log, as terms,",
        s1.terms(),
        List.of(1L, 2L, 4L));
    s1.persist();
    s1.success("s2", 1, 1);
    s1.success("s3", 1, 1);
    expect(
        "s3 acknowledged entry 2.",
        "The matchIndex of s3",
        s1.replication.progress("s3").matchIndex(),
        2);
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
