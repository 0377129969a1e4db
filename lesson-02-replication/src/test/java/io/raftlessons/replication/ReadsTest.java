package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.message;
import static io.raftlessons.replication.ReplicationFixture.appendEntries;
import static io.raftlessons.replication.ReplicationFixture.group;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests when a leader may answer a read without writing to the log (thesis 6.4). */
class ReadsTest {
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

  @Points(1)
  @Exercise({"2.7", "2.1", "2.4", "2.5"})
  @Rule("UN-5")
  @Bugs({"C01", "B14"})
  @Test
  void readIsSentToAllFollowersAndConfirmedByAMajority() {
    ReplicationFixture f = group(5).start().leadSettled();
    f.read(7);
    assertThat(f.readAnswers())
        .withFailMessage("The leader confirmed a read before any follower had answered its round.")
        .isEmpty();
    for (String peer : List.of("s2", "s3", "s4", "s5")) {
      AppendEntries question = f.onlySentTo(peer);
      assertThat(question.getReadRound()).isEqualTo(1);
      assertThat(question.getEntriesList()).isEmpty();
      assertThat(question.getPrevLogIndex()).isEqualTo(1);
    }
    assertThat(f.unsynced).as("writes to the log").isEmpty();
    f.answersRound("s4", 1);
    assertThat(f.readAnswers())
        .withFailMessage(
            "Two of five servers have confirmed the read.\n"
                + "The leader answered it, but should wait for a third.")
        .isEmpty();
    f.answersRound("s4", 1);
    assertThat(f.readAnswers()).as("answers after the same follower answered twice").isEmpty();
    f.answersRound("s9", 1);
    assertThat(f.readAnswers()).as("answers after a server outside the group answered").isEmpty();
    f.answersRound("s2", 1);
    HarmlessFailure.throwIf(
        f.readAnswers().isEmpty(),
        "A majority has answered the round of a read, but the leader has not confirmed the read.");
    assertThat(f.readAnswers())
        .withFailMessage(
            "Three of five servers have confirmed read 7, the last of them in this step.\n"
                + "The leader answered %s, but should answer this read with index 1.",
            f.readAnswers())
        .containsExactly(new ReadReady(7, 1));
    f.answersRound("s3", 1);
    assertThat(f.readAnswers()).as("answers after the read was already answered").isEmpty();
  }

  @Test
  void readsOfOneStepShareARound() {
    ReplicationFixture f = group(3).start().leadSettled();
    f.read(LongStream.range(0, 1000).toArray());
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(1);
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
    assertThat(f.readAnswers())
        .withFailMessage("The leader confirmed a read before any follower had answered its round.")
        .isEmpty();
    f.answersRound("s2", 0);
    f.hasAll("s3");
    assertThat(f.readAnswers()).isEmpty();
    f.answersRound("s2", 1);
    HarmlessFailure.throwIf(
        f.readAnswers().isEmpty(),
        "A majority has answered the round of a read, but the leader has not confirmed the read.");
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
    f.read(2);
    f.answersRound("s2", 1);
    f.answersRound("s3", 1);
    assertThat(f.readAnswers()).isEmpty();
    f.answersRound("s3", 2);
    assertThat(f.readAnswers()).containsExactly(new ReadReady(2, 1));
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
    ReplicationFixture f = group(3).log(1, 1).start().lead();
    f.read(1);
    assertThat(committedInOwnTerm(f)).isFalse();
    assertThat(f.sentTo("s2"))
        .withFailMessage(
            "s1 got a read before the first commit of its term.\n"
                + "It started a round, but should wait for that commit.")
        .isEmpty();
    f.receive(answer(f, "s2", 1, 0));
    assertThat(f.replication.commitIndex()).isZero();
    assertThat(f.readAnswers()).isEmpty();
    f.persist();
    assertThat(f.replication.commitIndex()).isEqualTo(3);
    assertThat(committedInOwnTerm(f)).isTrue();
    assertThat(f.onlySentTo("s2").getReadRound()).isEqualTo(1);
    assertThat(f.readAnswers()).isEmpty();
    f.answersRound("s2", 1);
    HarmlessFailure.throwIf(
        f.readAnswers().isEmpty(),
        "A majority has answered the round of a read, but the leader has not confirmed the read.");
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 3));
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
    assertThat(f.readAnswers()).as("answers before the no-op is on disk").isEmpty();
    f.persist();
    assertThat(f.readAnswers()).containsExactly(new ReadReady(1, 1));
    f.read(2, 3);
    assertThat(f.readAnswers())
        .as("two reads of one step, at a leader without followers")
        .containsExactly(new ReadReady(2, 1), new ReadReady(3, 1));
    assertThat(f.reads.counts()).as("rounds and reads").isEqualTo(new Reads.Counts(2, 3));

    ReplicationFixture three = group(3).start().leadSettled();
    three.replication.startRoundsWithHeartbeats();
    three.read(1);
    three.heartbeat();
    three.answersRound("s2", 2);
    assertThat(three.readAnswers())
        .as("a read of round 1, when s2 answers round 2")
        .containsExactly(new ReadReady(1, 1));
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
    assertThat(withoutTexts(follower.readAnswers()))
        .as("a read at a follower")
        .containsExactly(failed(2, Reason.NOT_LEADER, "s2"));
    assertThat(follower.core.describe())
        .as("state of a follower without waiting reads")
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
    assertThat(closed.readAnswers())
        .as("a read that the gate refuses")
        .containsExactly(new ReadFailed(1, Reason.BUSY, "closed for the moment", "s1"));
    assertThat(closed.sentTo("s2")).as("messages for a refused read").isEmpty();

    ReplicationFixture full = group(3).start().leadSettled();
    full.read(LongStream.range(0, 20_001).toArray());
    assertThat(withoutTexts(full.readAnswers()))
        .as("one read more than the limit")
        .containsExactly(failed(20_000, Reason.BUSY, "s1"));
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
    assertThat(f.core.role()).isEqualTo(Role.FOLLOWER);
    assertThat(withoutTexts(f.readAnswers())).containsExactly(lost(1, "s2"), lost(2, "s2"));
    f.receive(
        message(
            "s3",
            term,
            Envelope.newBuilder()
                .setAppendEntriesReply(
                    AppendEntriesReply.newBuilder().setSuccess(true).setReadRound(1))));
    assertThat(f.readAnswers()).isEmpty();
    f.lead();
    f.persist();
    f.hasAll("s3");
    assertThat(f.readAnswers()).isEmpty();
    assertThat(f.core.describe()).doesNotContain("round", "reads");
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
