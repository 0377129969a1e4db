package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.message;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static io.raftlessons.replication.ReplicationFixture.appendEntries;
import static io.raftlessons.replication.ReplicationFixture.group;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.ChangingElectorate;
import io.raftlessons.core.ChangingElectorate.Loss;
import io.raftlessons.core.Gate;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.replication.ReadEffect.ReadFailed;
import io.raftlessons.replication.ReadEffect.ReadReady;
import io.raftlessons.replication.ReadEffect.Reason;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests when a leader may answer a read without writing to the log (thesis 6.4). */
class ReadsTest {
  /** Descriptions of the cases in which the server was too cautious. A test reports them last. */
  private final List<String> tooCautious = new ArrayList<>();

  /**
   * Returns the answers with an empty text in each failure, because an implementation chooses these
   * texts itself.
   */
  private static List<ReadEffect> withoutTexts(List<ReadEffect> answers) {
    return answers.stream()
        .map(
            answer ->
                answer instanceof ReadFailed failed
                    ? failed(failed.requestId(), failed.reason(), failed.leader())
                    : answer)
        .toList();
  }

  private static ReadEffect failed(long id, Reason reason, String leader) {
    return new ReadFailed(id, reason, "", leader);
  }

  private static ReadEffect lost(long id, String leader) {
    return failed(id, Reason.LEADERSHIP_LOST, leader);
  }

  /** Checks which reads the leader has confirmed so far. Confirming too few only costs time. */
  private void assertConfirmed(ReplicationFixture f, String situation, List<Long> expected) {
    List<Long> confirmed = f.confirmedReads.stream().map(ReadReady::requestId).toList();
    String sentence =
        "%s\nThe leader has confirmed %s, but should have confirmed %s."
            .formatted(situation, inWords(confirmed), inWords(expected));
    assertThat(expected.containsAll(confirmed)).withFailMessage(sentence).isTrue();
    if (!confirmed.equals(expected)) {
      tooCautious.add(sentence);
    }
  }

  private static String inWords(List<Long> reads) {
    return reads.isEmpty() ? "no read" : "the reads " + reads;
  }

  /** Checks the read index of the reads of the last step. A higher index only delays a read. */
  private void assertReadIndex(ReplicationFixture f, String situation, long index) {
    for (ReadReady read : f.effects.of(ReadReady.class)) {
      expectAtLeast(situation, "The read index", read.readIndex(), index);
      if (read.readIndex() > index) {
        tooCautious.add(
            "%s\nThe read index is %s, but should be %s."
                .formatted(situation, read.readIndex(), index));
      }
    }
  }

  @Points(1)
  @Exercise({"2.7", "2.1", "2.4", "2.5"})
  @Rule("UN-5")
  @Bugs({"C01", "B14"})
  @Test
  void readIsSentToAllFollowersAndConfirmedByAMajority() {
    ReplicationFixture f = group(5).start().leadSettled();
    f.read(7);
    assertConfirmed(f, "No follower has answered the round of read 7.", List.of());
    for (String peer : List.of("s2", "s3", "s4", "s5")) {
      List<Long> rounds = f.sentTo(peer).stream().map(AppendEntries::getReadRound).toList();
      if (!rounds.equals(List.of(1L))) {
        tooCautious.add(
            "Leader s1 got its first read. It sent the rounds %s to %s, but should send round 1."
                .formatted(rounds, peer));
      }
    }
    assertThat(f.unsynced)
        .withFailMessage("Leader s1 got a read. It wrote to its log, but should not.")
        .isEmpty();
    f.answersRound("s4", 1);
    assertConfirmed(f, "s1 leads five servers, and only s4 has answered the round.", List.of());
    f.answersRound("s4", 1);
    f.answersRound("s9", 1);
    assertConfirmed(
        f, "s1 leads five servers. Only s4, twice, and a nonmember have answered.", List.of());
    f.answersRound("s2", 1);
    assertReadIndex(f, "A read arrived when entry 1 was committed, but not applied.", 1);
    assertConfirmed(
        f, "s1 leads five servers, and s2 and s4 have answered the round.", List.of(7L));
    f.answersRound("s3", 1);
    assertConfirmed(f, "A third follower has answered the round of read 7.", List.of(7L));

    f.propose("a");
    f.propose("b");
    f.persist();
    f.success("s2", 1, 1);
    f.success("s3", 1, 1);
    f.replication.startRoundsWithHeartbeats();
    f.heartbeat();
    long earlierRound = f.replication.newestReadRound();
    // A cautious solution of an earlier exercise may have committed less than entry 2.
    long committed = f.replication.commitIndex();
    f.read(8);
    f.answersRound("s2", earlierRound);
    f.answersRound("s3", earlierRound);
    assertConfirmed(
        f, "s2 and s3 answered a round that a heartbeat began before read 8.", List.of(7L));
    f.answersRound("s2", earlierRound + 1);
    f.answersRound("s3", earlierRound + 1);
    assertReadIndex(
        f,
        "A read arrived when s1 had three entries and commitIndex " + committed + ".",
        committed);
    assertConfirmed(f, "s2 and s3 answered the round of read 8.", List.of(7L, 8L));
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  @Test
  void readsOfOneStepShareARound() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.read(LongStream.range(0, 1000).toArray());
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(1);
    assertThat(f.onlySentTo("s2").getPrevLogIndex()).isEqualTo(1);
    assertThat(f.onlySentTo("s2").getEntriesList()).isEmpty();
    f.answersRound("s2", 1);
    assertThat(f.readAnswers()).hasSize(1000).startsWith(new ReadReady(0, 1));
    assertThat(f.reads.counts()).isEqualTo(new Reads.Counts(1, 1000));
  }

  /**
   * The leader starts no further round while one is in progress. Waiting reads share the next one.
   */
  @Test
  void readsThatArriveDuringARoundShareTheNextOne() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.read(1);
    f.read(2);
    assertThat(f.sentTo("s2")).isEmpty();
    f.read(3);
    f.answersRound("s3", 1);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(2);
    f.answersRound("s3", 2);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(2, 1), new ReadReady(3, 1));
    assertThat(f.reads.counts()).isEqualTo(new Reads.Counts(2, 3));
  }

  /** A follower may have answered an earlier message before it voted for another leader. */
  @Points(1)
  @Exercise({"2.8", "2.1", "2.4", "2.5", "2.7"})
  @Rule("UN-5")
  @Bugs({"B14", "B14-any"})
  @Test
  void answerToAMessageSentBeforeTheReadDoesNotCount() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.heartbeat();
    f.read(1);
    assertConfirmed(f, "No follower has answered the round of read 1.", List.of());
    f.answersRound("s2", 0);
    f.hasAll("s3");
    assertConfirmed(f, "s2 and s3 answered messages that s1 had sent before read 1.", List.of());
    f.read(2);
    String situation = "Read 1 started round 1, and read 2 arrived later. ";
    f.answersRound("s2", 1);
    assertConfirmed(f, situation + "Of three servers, s2 answered round 1.", List.of(1L));
    f.answersRound("s3", 1);
    assertConfirmed(f, situation + "s2 and s3 answered round 1.", List.of(1L));
    f.answersRound("s3", 2);
    assertConfirmed(f, situation + "s3 answered round 2.", List.of(1L, 2L));

    for (int voters = 2; voters <= 4; voters++) {
      assertOnlyVotersFromTheRoundOnCount(voters);
    }
    for (Loss loss : Loss.values()) {
      for (int voters = 1; voters <= 3; voters++) {
        assertLeaderWithoutVoteDoesNotCount(voters, loss);
      }
    }
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  private void assertLeaderWithoutVoteDoesNotCount(int voters, Loss loss) {
    ChangingElectorate electorate = new ChangingElectorate(servers(voters + 1));
    ReplicationFixture f = group(voters + 1).electorate(electorate).start().leadSettled();
    String situation = electorate.takeVote("s1", loss) + "\nLeader s1 got read 1, and ";
    f.read(1);
    int majority = voters / 2 + 1;
    for (int answers = 0; answers < majority; answers++) {
      assertConfirmed(f, situation + answers + " of the voters answered its round.", List.of());
      f.answersRound("s" + (answers + 2), 1);
    }
    assertConfirmed(f, situation + majority + " of the voters answered its round.", List.of(1L));
  }

  /** Lets a read wait for round 2, while heartbeats start the rounds before and after it. */
  private void assertOnlyVotersFromTheRoundOnCount(int voters) {
    ChangingElectorate electorate = new ChangingElectorate(servers(voters));
    electorate.nonvoter("n1");
    ReplicationFixture f = group(voters).electorate(electorate).start().leadSettled();
    f.replication.startRoundsWithHeartbeats();
    f.heartbeat();
    f.read(1);
    f.heartbeat();
    String situation =
        "s1 is one of " + voters + " voters. Read 1 waits for round 2, and round 3 has begun.\n";
    for (String follower : servers(voters).subList(1, voters)) {
      f.answersRound(follower, 1);
    }
    f.answersRound("n1", 2);
    assertConfirmed(
        f, situation + "The voters answered round 1, and a nonvoter round 2.", List.of());
    f.answersRound("s2", 2);
    assertConfirmed(f, situation + "s2 answered round 2.", voters < 4 ? List.of(1L) : List.of());
    if (voters == 4) {
      f.answersRound("s3", 3);
      assertConfirmed(f, situation + "s2 answered round 2, and s3 round 3.", List.of(1L));
    }
  }

  /** A late answer to a heartbeat does not undo the answer to a read round. */
  @Test
  void olderAnswerAfterANewerOneIsIgnored() {
    ReplicationFixture f = group(5).start().leadSettled();
    f.read(1);
    f.answersRound("s2", 1);
    f.answersRound("s2", 0);
    f.answersRound("s3", 1);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
  }

  /** The follower still accepts this leader, even if their logs differ. */
  @Test
  void rejectionOfTheLogConfirmsTheRound() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.read(1);
    AppendEntriesReply.Builder refusal =
        AppendEntriesReply.newBuilder().setPrevLogIndex(1).setReadRound(1);
    f.receive(
        message("s2", f.core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(refusal)));
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
  }

  @Test
  void roundIsRepeatedInLaterMessages() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.read(1);
    f.heartbeat();
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(1);
    f.propose("a");
    assertThat(f.onlySentTo("s3").getReadRound()).isEqualTo(1);
    f.receive(answer(f, "s3", 1, 1));
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
  }

  /**
   * The leases of lesson 3 need a read round with each heartbeat. A later round also confirms the
   * reads of earlier ones.
   */
  @Test
  void heartbeatsStartRoundsIfEnabled() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.heartbeat();
    assertThat(f.onlySentTo("s2").getReadRound()).isZero();
    f.replication.startRoundsWithHeartbeats();
    f.heartbeat();
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(1);
    assertThat(f.onlySentTo("s3").getReadRound()).isEqualTo(1);
    f.read(1);
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(2);
    f.heartbeat();
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(3);
    assertThat(f.replication.newestReadRound()).isEqualTo(3);
    f.answersRound("s2", 1);
    assertThat(f.readAnswers()).isEmpty();
    f.answersRound("s2", 3);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
  }

  /** An answer to a round that was never started would otherwise confirm all later reads. */
  @Test
  void answerToARoundThatWasNotStartedIsIgnored() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.receive(answer(f, "s2", 0, 1_000_000));
    f.read(1);
    assertThat(f.readAnswers()).isEmpty();
    f.answersRound("s2", 1);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
  }

  private static Envelope answer(ReplicationFixture f, String from, long count, long round) {
    AppendEntriesReply.Builder reply =
        AppendEntriesReply.newBuilder()
            .setSuccess(true)
            .setPrevLogIndex(f.log.lastIndex() - count)
            .setCount(count)
            .setReadRound(round);
    return message(from, f.core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(reply));
  }

  /**
   * An earlier leader may have acknowledged entries that this leader does not yet know to be
   * committed.
   */
  @Points(2)
  @Exercise({"2.7", "2.1", "2.4", "2.5"})
  @Rule("UN-5")
  @Bugs("B16")
  @Test
  void readWaitsForTheFirstCommitOfTheTerm() {
    assertReadWaitsForTheNoop(0);
    assertReadWaitsForTheNoop(1);
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  private void assertReadWaitsForTheNoop(long commitIndex) {
    ReplicationFixture f = group(3).log(1, 1).start();
    f.append(1, 2, 1, commitIndex);
    f.lead().requireNoop();
    f.read(1);
    if (!f.sentTo("s2").isEmpty()) {
      tooCautious.add(
          "s1 got a read before the first commit of its term.\n"
              + "It started a round, but should wait for that commit.");
    }
    String situation =
        "The new leader s1 has commitIndex "
            + commitIndex
            + ", but its predecessor may have committed entry 2.";
    f.receive(answer(f, "s2", 1, f.replication.newestReadRound()));
    assertReadIndex(f, situation, 2);
    assertThat(committedInOwnTerm(f))
        .withFailMessage(
            "Only s2 has the no-op of the new leader s1 on disk.\n"
                + "s1 counts an entry of its term as committed, but should not.")
        .isFalse();
    f.persist();
    assertReadIndex(f, situation, 2);
    f.answersRound("s2", f.replication.newestReadRound());
    assertReadIndex(f, "s1 committed its no-op at index 3, and then confirmed a read.", 3);
    assertConfirmed(
        f, "s1 and s2 have the no-op on disk, and s2 answered the newest round.", List.of(1L));
  }

  /** Figure 8: an entry of an earlier term is not committed, although a majority has it. */
  @Test
  void entryOfAnEarlierTermOnAMajorityDoesNotAllowReads() {
    ReplicationFixture f = group(5).term(3).log(1, 2).start().lead();
    f.persist();
    f.read(1);
    f.success("s2", 1, 1);
    f.success("s3", 1, 1);
    assertThat(f.sentTo("s4")).isEmpty();
    assertThat(f.readAnswers()).isEmpty();
    assertThat(f.reads.counts().rounds()).isZero();
  }

  private static boolean committedInOwnTerm(ReplicationFixture f) {
    boolean[] answer = new boolean[1];
    f.core.step(f.now, s -> answer[0] = f.replication.committedInOwnTerm(s));
    return answer[0];
  }

  @Test
  void readIndexIsTheCommitIndexAtTheStartOfTheRound() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.propose("a");
    f.persist();
    f.read(1);
    f.success("s2", 1, 1);
    assertThat(f.replication.commitIndex()).isEqualTo(2);
    f.answersRound("s2", 1);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
    f.read(2);
    f.answersRound("s2", 2);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(2, 2));
  }

  @Points(1)
  @Exercise({"2.8", "2.1", "2.4", "2.5", "2.7"})
  @Rule("UN-65")
  @Bugs("C06")
  @Test
  void singleVoterConfirmsItsReads() {
    ReplicationFixture f = group(1).start().lead();
    f.read(1);
    assertConfirmed(f, "The only voter s1 got a read before its no-op was on disk.", List.of());
    f.persist();
    assertConfirmed(f, "The only voter s1 has its no-op on disk, and a read waits.", List.of(1L));
    f.read(2, 3);
    assertReadIndex(f, "The only voter s1 has committed entry 1.", 1);
    assertConfirmed(f, "The only voter s1 got two more reads in one step.", List.of(1L, 2L, 3L));
    HarmlessFailure.throwFirstOf(tooCautious);
    expect(
        "The only voter s1 got one read, and then two reads in one step.",
        "The count of rounds and reads",
        f.reads.counts(),
        new Reads.Counts(2, 3));

    ReplicationFixture three = group(3).start().leadSettled();
    three.replication.startRoundsWithHeartbeats();
    three.read(1);
    three.heartbeat();
    three.answersRound("s2", 2);
    assertConfirmed(
        three,
        "A read waits for round 1, and s2 answered round 2, which makes a majority.",
        List.of(1L));
    HarmlessFailure.throwFirstOf(tooCautious);
  }

  @Test
  void readInAGroupOfFourNeedsThreeServers() {
    ReplicationFixture f = group(4).start().leadSettled();
    f.read(1);
    f.answersRound("s2", 1);
    assertThat(f.readAnswers()).isEmpty();
    f.answersRound("s3", 1);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
  }

  /** A read that is neither answered nor refused would keep its caller waiting. */
  @Points(1)
  @Exercise({"2.7", "2.1", "2.4", "2.5"})
  @Rule("UN-65")
  @Bugs("C05")
  @Test
  void refusedReadGetsTheReason() {
    ReplicationFixture follower = group(3).start();
    follower.append(4, 0, 0, 0);
    follower.read(2);
    expect(
        "s1 follows s2 and got a read.",
        "The list of read results",
        withoutTexts(follower.readAnswers()),
        List.of(failed(2, Reason.NOT_LEADER, "s2")));
    assertThat(follower.core.describe())
        .withFailMessage(
            "Follower s1 refused a read, and has %s.\nIt should keep no waiting read.",
            follower.core.describe())
        .doesNotContain("reads");

    Gate gate =
        new Gate() {
          @Override
          public Optional<Gate.Refusal> readRefused(Step step) {
            return Optional.of(new Gate.Refusal(Gate.Why.BUSY, "closed for the moment"));
          }
        };
    ReplicationFixture closed = group(3).gate(gate).start().leadSettled();
    closed.read(1);
    expect(
        "Leader s1 got a read that the gate refuses.",
        "The list of read results",
        closed.readAnswers(),
        List.of(new ReadFailed(1, Reason.BUSY, "closed for the moment", "s1")));
    assertThat(closed.sentTo("s2"))
        .withFailMessage("The gate refused a read. s1 sent a message for it, but should send none.")
        .isEmpty();

    ReplicationFixture full = group(3).start().leadSettled();
    full.read(LongStream.range(0, 20_001).toArray());
    expect(
        "Leader s1 got 20001 reads, which is one more than the limit.",
        "The list of read results",
        withoutTexts(full.readAnswers()),
        List.of(failed(20_000, Reason.BUSY, "s1")));
  }

  /**
   * When a leader steps down, answers of the old term must not confirm its waiting reads, and a new
   * leadership must not continue them.
   */
  @Points(1)
  @Exercise({"2.8", "2.1", "2.4", "2.5", "2.7"})
  @Rule("UN-5")
  @Bugs("C01")
  @Test
  void readsFailWhenTheLeaderStepsDown() {
    ReplicationFixture f = group(3).start().leadSettled();
    final long term = f.core.currentTerm();
    f.read(1);
    f.read(2);
    f.append(term + 1, 1, term, 1);
    expect(
        "s1 had two waiting reads and heard the leader s2 of a later term.",
        "The role of s1",
        f.core.role(),
        Role.FOLLOWER);
    expect(
        "s1 had two waiting reads and heard the leader s2 of a later term.",
        "The list of read results",
        withoutTexts(f.readAnswers()),
        List.of(lost(1, "s2"), lost(2, "s2")));
    f.receive(
        message(
            "s3",
            term,
            Envelope.newBuilder()
                .setAppendEntriesReply(
                    AppendEntriesReply.newBuilder().setSuccess(true).setReadRound(1))));
    expect(
        "s1 stepped down, and then got a late answer for the round of its failed reads.",
        "The list of read results",
        f.readAnswers(),
        List.of());
    f.lead();
    f.persist();
    f.hasAll("s3");
    expect(
        "s1 leads again, and got no read in this term.",
        "The list of read results",
        f.readAnswers(),
        List.of());
    assertThat(f.core.describe())
        .withFailMessage(
            "s1 leads again, and has %s.\n"
                + "It should keep no round and no read of its earlier term.",
            f.core.describe())
        .doesNotContain("round", "reads");
  }

  @Test
  void readsFailWhenTheLeaderLosesItsQuorum() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.read(1);
    f.step(Step::becomeFollower);
    assertThat(withoutTexts(f.readAnswers())).containsExactly(lost(1, ""));
  }

  /** Answers that followers sent in an earlier term do not count in this one. */
  @Test
  void newLeadershipContinuesRoundNumbersAndForgetsAnswers() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.read(1);
    f.answersRound("s2", 1);
    f.step(Step::becomeFollower);
    f.lead();
    f.persist();
    f.hasAll("s2");
    assertThat(f.replication.readRound("s2")).isZero();
    f.read(2);
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(2);
    f.answersRound("s2", 2);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(2, 2));
  }

  /**
   * The refused leader may have restarted and may lead the follower's term by now, with rounds that
   * start at 1 again. If the refusal of its old message named a round, it could confirm a new read.
   */
  @Test
  void refusalOfAnOldTermHasNoReadRound() {
    ReplicationFixture f = group(3).term(5).start();
    Envelope old = appendEntries("s2", 3, 0, 0, 0, List.of());
    AppendEntries.Builder request = old.getAppendEntries().toBuilder().setReadRound(1);
    f.receive(old.toBuilder().setAppendEntries(request).build());
    assertThat(f.reply().getSuccess()).isFalse();
    assertThat(f.reply().getReadRound()).isZero();
  }

  @Test
  void followerRepeatsTheReadRoundOfTheMessage() {
    ReplicationFixture f = group(3).term(5).start();
    for (long prev : new long[] {0, 1}) {
      Envelope question = appendEntries("s2", 5, prev, prev, 0, List.of());
      AppendEntries.Builder request = question.getAppendEntries().toBuilder().setReadRound(8);
      f.receive(question.toBuilder().setAppendEntries(request).build());
      assertThat(f.reply().getSuccess()).isEqualTo(prev == 0);
      assertThat(f.reply().getReadRound()).isEqualTo(8);
    }
  }

  @Test
  void describeShowsReadsAndRounds() {
    ReplicationFixture f = group(3).start().leadSettled();
    assertThat(f.core.describe()).doesNotContain("round");
    f.read(1);
    f.read(2);
    f.answersRound("s9", 1);
    assertThat(f.core.describe()).endsWith(" round 1 at 1 for [1] readsWaiting=[2]");
    f.answersRound("s3", 1);
    assertThat(f.core.describe())
        .contains("s3=REPLICATE next 2 match 1 round 1")
        .endsWith(" round 2 at 1 for [2]");
  }
}
