package io.raftlessons.cluster.log;

import static io.raftlessons.cluster.log.LogMessages.CONFIG;
import static io.raftlessons.cluster.log.LogMessages.diskOf;
import static io.raftlessons.cluster.log.LogMessages.records;
import static io.raftlessons.cluster.log.LogMessages.segment;
import static io.raftlessons.cluster.log.LogMessages.stored;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static io.raftlessons.course.Expectations.expectAtMost;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SequencerTest {
  /**
   * A segment whose copies have got differently far, in LSNs or in time.
   *
   * @param reached the value of each copy, beginning with that of a
   * @param ofEnough the highest value that as many copies as a commit needs have reached
   */
  private record Shape(List<Integer> reached, int copiesToCommit, long ofEnough) {
    String situation(String values) {
      return "The copies have "
          + values
          + " "
          + reached
          + ", and a commit needs "
          + copiesToCommit
          + " of them.\nA nonvoter, which the segment does not name, has reached 9.";
    }
  }

  /** The examples of pages 5.2 and 5.4, and segments with two and four copies. */
  private static final List<Shape> SHAPES =
      List.of(
          new Shape(List.of(8, 6, 4), 2, 6),
          new Shape(List.of(8, 6, 4), 3, 4),
          new Shape(List.of(9, 8, 6, 4, 4), 3, 6),
          new Shape(List.of(8, 6), 2, 6),
          new Shape(List.of(4, 8, 2, 6), 3, 4),
          new Shape(List.of(2, 8, 8, 6), 3, 6));

  private final RecordingStep step = new RecordingStep();
  private final List<String> nodes = new ArrayList<>(List.of("a", "b", "c"));
  private final Sequencer sequencer =
      TestedLog.SEQUENCER.create(CONFIG, 0, "s1", Chain.EMPTY, 1, List.of(), () -> nodes);

  @BeforeEach
  void lead() {
    sequencer.send(step);
    nodes.forEach(node -> answer(node, 1));
    sequencer.lead(segment("s1", 1, "a", "a", "b", "c"), step.now);
    sequencer.send(step);
    step.sent.clear();
  }

  private void answer(String node, long tail) {
    sequencer.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, tail, step.now));
  }

  private long append(String text) {
    return sequencer.append(ByteString.copyFromUtf8(text)).orElse(-1);
  }

  private List<Store> sentTo(String node) {
    sequencer.send(step);
    return step.take(SegmentMessage::hasStore).stream()
        .filter(sent -> sent.to().equals(node))
        .map(sent -> sent.message().getStore())
        .toList();
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("SQ-1")
  @Bugs({"P22", "P22-majority"})
  @Test
  void recordIsCommittedWhenEnoughCopiesHaveIt() {
    expect("The leader of an empty segment got a record.", "Its LSN", append("x"), 1);
    answer("a", 2);
    sequencer.send(step);
    expect(
        "One of three copies has record 1.", "The first uncommitted record", sequencer.commit(), 1);
    for (Shape shape : SHAPES) {
      expectAtMost(
          shape.situation("the tails"),
          "The first uncommitted record",
          writerOf(shape).commit(),
          shape.ofEnough());
    }
    answer("c", 2);
    sequencer.send(step);
    HarmlessFailure.throwIf(
        sequencer.commit() < 2,
        "Two of three copies have record 1, so the leader should commit it. It has not.");
    expect(
        "Two of three copies have record 1.",
        "The first uncommitted record",
        sequencer.commit(),
        2);
    for (Shape shape : SHAPES) {
      HarmlessFailure.throwIf(
          writerOf(shape).commit() < shape.ofEnough(),
          shape.situation("the tails")
              + "\nThe commit should be "
              + shape.ofEnough()
              + ". It is lower.");
    }
  }

  /** Returns a writer whose copies have answered with their values as both tail and time. */
  private static Sequencer writerOf(Shape shape) {
    List<String> voters = LogMessages.nodes(shape.reached().size());
    List<String> receivers = new ArrayList<>(voters);
    receivers.add("n");
    List<ByteString> records = records("1", "2", "3", "4", "5", "6", "7", "8");
    Sequencer writer =
        TestedLog.SEQUENCER.create(CONFIG, 0, "s1", Chain.EMPTY, 1, records, () -> receivers);
    RecordingStep turn = new RecordingStep();
    writer.send(turn);
    writer.lead(segment("s1", 1, shape.copiesToCommit(), voters), turn.now);
    turn.now = 10;
    for (int i = 0; i < voters.size(); i++) {
      String voter = voters.get(i);
      long reached = shape.reached().get(i);
      writer.onStored(turn, voter, diskOf(voter), stored(Stored.State.OPEN, reached, reached));
    }
    writer.onStored(turn, "n", diskOf("n"), stored(Stored.State.OPEN, 9, 9));
    writer.send(turn);
    return writer;
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("SQ-1")
  @Bugs("P22-emptied")
  @Test
  void copyOnAnotherDiskDoesNotCount() {
    append("x");
    answer("a", 2);
    sequencer.onStored(step, "b", 99, stored(Stored.State.OPEN, 2, 0));
    sequencer.send(step);
    assertThat(sequencer.commit())
        .withFailMessage(
            "Record 1 is on a, and on b, whose disk was emptied after the segment began. The leader committed the record,"
                + " but it must count only the copies on the disks that the segment names.")
        .isLessThan(2);
    sequencer.onStored(step, "c", 98, stored(Stored.State.OPEN, 2, 0));
    sequencer.send(step);
    expect(
        "A commit needs two copies. Only a counts, because the disks of b and c were emptied.",
        "The first uncommitted record",
        sequencer.commit(),
        1);
  }

  @Points(1)
  @Exercise({"5.4", "5.2"})
  @Rule("SQ-7")
  @Bugs("P08-emptied")
  @Test
  void copyOnAnotherDiskDoesNotConfirmTheLeader() {
    step.now = 70;
    answer("a", 1);
    sequencer.onStored(step, "b", 99, stored(Stored.State.OPEN, 1, step.now));
    assertThat(sequencer.confirmedAt())
        .withFailMessage(
            "Only a and b have answered, and the disk of b was emptied, so b may have forgotten a seal. The leader counts as confirmed,"
                + " but it must count only the copies on the disks that the segment names.")
        .isLessThan(70);
  }

  @Test
  void copyOutsideTheSegmentDoesNotCount() {
    sequencer.lead(segment("s1", 1, "a", "a", "b"), 0);
    append("x");
    answer("a", 2);
    answer("c", 2);
    sequencer.send(step);
    assertThat(sequencer.commit()).isEqualTo(1);
  }

  @Bugs("P60")
  @Test
  void unansweredRecordsAreFollowedOnlyByHeartbeats() {
    append("x");
    assertThat(sentTo("b")).extracting(Store::getRecordsList).containsExactly(records("x"));
    for (step.now = 100; step.now < 2_000; step.now += 100) {
      answer("a", 2);
      answer("c", 2);
      assertThat(sentTo("b"))
          .extracting(Store::getFirst, Store::getRecordsCount)
          .containsExactly(tuple(2L, 0));
    }
  }

  @Test
  void severalReportsOfOneGapRepeatTheRecordsOnce() {
    append("x");
    sentTo("b");
    step.now = 10;
    Stored gap = stored(Stored.State.OPEN, 1, 5).toBuilder().setGap(true).build();
    sequencer.onStored(step, "b", 2, gap);
    assertThat(sentTo("b")).extracting(Store::getRecordsCount).containsExactly(1);
    sequencer.onStored(step, "b", 2, gap.toBuilder().setSentAt(6).build());
    assertThat(sentTo("b")).isEmpty();
  }

  /** A node that learned of these records would fetch them from another node too. */
  @Test
  void copyLearnsOfUnsentCommitsOnlyIfItsDiskHoldsItUp() {
    append("x");
    append("y");
    answer("a", 3);
    answer("c", 3);
    assertThat(sentTo("b")).extracting(Store::getCommit).containsExactly(2L);
    Stored syncing = stored(Stored.State.OPEN, 1, 0).toBuilder().setUnsynced(1).build();
    sequencer.onStored(step, "b", 2, syncing);
    step.now = 60;
    assertThat(sentTo("b")).extracting(Store::getCommit).containsExactly(3L);
  }

  @Test
  void lateAnswerDoesNotUndoProgress() {
    append("x");
    append("y");
    answer("a", 3);
    answer("b", 3);
    answer("b", 2);
    sequencer.send(step);
    assertThat(sequencer.commit()).isEqualTo(3);
  }

  @Test
  void copyWithAGapGetsTheMissingRecordsAtOnce() {
    append("x");
    append("y");
    sentTo("b");
    Stored gap = stored(Stored.State.OPEN, 1, 0).toBuilder().setGap(true).build();
    sequencer.onStored(step, "b", 2, gap);
    assertThat(sentTo("b")).extracting(Store::getFirst).containsExactly(1L);
  }

  @Test
  void nextRecordsWaitUntilTheLastOnesAreStored() {
    append("x");
    assertThat(sentTo("b")).extracting(Store::getRecordsCount).containsExactly(1);
    append("y");
    assertThat(sentTo("b")).isEmpty();
    answer("b", 2);
    assertThat(sentTo("b")).extracting(Store::getFirst).containsExactly(2L);
  }

  @Test
  void uncommittedRecordsAreLimited() {
    assertThat(List.of(append("x"), append("y"), append("z"), append("w")))
        .containsExactly(1L, 2L, 3L, -1L);
  }

  @Test
  void writerStopsWithoutAnswersOfEnoughCopies() {
    step.now = 100;
    answer("a", 1);
    step.now = 301;
    assertThat(sentTo("b")).as("not even heartbeats").isEmpty();
    assertThat(sequencer.leads()).isFalse();
    assertThat(append("x")).isEqualTo(-1);
  }

  @Test
  void pauseOfTheWriterDoesNotDeposeItAndDoesNotExtendItsLease() {
    step.now = 1_000;
    step.paused = 900;
    sequencer.send(step);
    assertThat(sequencer.leads()).isTrue();
    List<Long> answers = new ArrayList<>();
    sequencer.read(step, 250, answers::add);
    assertThat(answers).as("answers to reads, before a copy has answered again").isEmpty();

    step.now += 201;
    sequencer.send(step);
    assertThat(sequencer.leads()).as("leads after running for a timeout without answers").isFalse();
  }

  /** Returns after how many milliseconds c can take over, if it is silent for a while after 8 s. */
  private long millisUntilTakeOver(long silentMillis) {
    Sequencer writer =
        TestedLog.SEQUENCER.create(
            LogConfig.defaults(), 0, "s1", Chain.EMPTY, 1, List.of(), () -> nodes);
    writer.send(step);
    writer.lead(segment("s1", 1, "a", "a", "b", "c"), 0);
    long millis = 0;
    while (!writer.canTakeOver("c", step.now) && millis < 60_000) {
      millis += 100;
      step.now = millis * 1_000_000;
      boolean isSilent = millis > 8_000 && millis < 8_000 + silentMillis;
      for (String node : isSilent ? List.of("a", "b") : nodes) {
        long sentAt = step.now - 60_000_000;
        writer.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, 1, sentAt));
      }
      writer.send(step);
    }
    return millis;
  }

  @Test
  void oneLateAnswerDelaysATakeOverOnlyByTwiceItsLateness() {
    assertThat(millisUntilTakeOver(500)).isEqualTo(10_100 + 2 * 500);
  }

  @Test
  void longOutageRestartsTheWaitForATakeOver() {
    assertThat(millisUntilTakeOver(20_000)).isEqualTo(28_000 + 10_000);
  }

  @Test
  void nodeWhoseDiskWasTooSlowForTwoSegmentsIsTriedAgainAfterThirtySeconds() {
    Chain before = new Chain(1, List.of(segment("z", 1, "a", "a", "b")));
    Sequencer writer =
        TestedLog.SEQUENCER.create(
            LogConfig.defaults(), 0, "s1", before, 1, List.of(), () -> nodes);
    writer.send(step);
    writer.lead(segment("s1", 1, "a", "a", "b"), 0);
    for (long millis = 400; millis <= 31_000; millis += 100) {
      step.now = millis * 1_000_000;
      long sentAt = millis == 400 ? 0 : step.now;
      for (String node : nodes) {
        writer.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, 1, sentAt));
      }
      writer.send(step);
      assertThat(writer.mustBeReplaced(step.now)).as(millis + " ms").isEqualTo(millis > 30_000);
    }
  }

  @Test
  void writerIsDeposedWhenItCanCommitNothingMore() {
    sequencer.onStored(step, "b", 2, stored(Stored.State.SEALED, 1, 0));
    sequencer.send(step);
    assertThat(sequencer.leads()).isTrue();
    assertThat(sequencer.mustBeReplaced(0)).isTrue();
    sequencer.onStored(step, "c", 3, stored(Stored.State.SEALED, 1, 0));
    sequencer.send(step);
    assertThat(sequencer.leads()).isFalse();
  }

  @Test
  void heartbeatTellsTheCommit() {
    append("x");
    answer("a", 2);
    answer("b", 2);
    answer("c", 2);
    step.now = 60;
    assertThat(sentTo("c"))
        .singleElement()
        .satisfies(
            store -> {
              assertThat(store.getRecordsCount()).isZero();
              assertThat(store.getCommit()).isEqualTo(2);
            });
  }

  @Points(1)
  @Exercise({"5.4", "5.2"})
  @Rule("SQ-7")
  @Bugs("P08")
  @Test
  void leadershipIsConfirmedByAsManyCopiesAsACommitNeeds() {
    step.now = 70;
    answer("a", 1);
    expectAtMost(
        "One of three copies has answered the message of time 70.",
        "confirmedAt",
        sequencer.confirmedAt(),
        0);
    String times = "answered the messages of the times";
    for (Shape shape : SHAPES) {
      expectAtMost(
          shape.situation(times), "confirmedAt", writerOf(shape).confirmedAt(), shape.ofEnough());
    }
    answer("b", 1);
    HarmlessFailure.throwIf(
        sequencer.confirmedAt() < 70,
        "Two of three copies have answered the message of time 70, so confirmedAt should be 70. It is earlier.");
    expect(
        "Two of three copies have answered the message of time 70.",
        "confirmedAt",
        sequencer.confirmedAt(),
        70);
    for (Shape shape : SHAPES) {
      HarmlessFailure.throwIf(
          writerOf(shape).confirmedAt() < shape.ofEnough(),
          shape.situation(times)
              + "\nconfirmedAt should be "
              + shape.ofEnough()
              + ". It is earlier.");
    }
  }

  private void answerMessageOf(long sentAt, String... nodes) {
    for (String node : nodes) {
      sequencer.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, 1, sentAt));
    }
    sequencer.answerReads();
  }

  /** An answer to an earlier message can come from a copy that was sealed before the read. */
  @Points(2)
  @Exercise({"5.4", "5.2"})
  @Rule("SQ-7")
  @Bugs("P23")
  @Test
  void readWaitsForAnswersToMessagesThatWereSentAfterItArrived() {
    List<Long> answers = new ArrayList<>();
    step.now = 10;
    sequencer.read(step, 0, answers::add);
    sequencer.send(step);
    List<String> asked =
        step.take(SegmentMessage::hasStore).stream().map(RecordingStep.Sent::to).toList();
    answerMessageOf(9, "a", "b", "c");
    expect(
        "The leader got a read. The copies have only answered an earlier message.",
        "The list of its answers to reads",
        answers,
        List.of());
    answerMessageOf(10, "a");
    expect(
        "The leader got a read. One of three copies has answered a later message.",
        "The list of its answers to reads",
        answers,
        List.of());
    answerMessageOf(10, "c");
    checkReadsOfWhichOnlySomeAreConfirmed();
    HarmlessFailure.throwIf(
        answers.isEmpty(),
        "Two of three copies have confirmed the leader after a read arrived, so the leader should answer. The read still waits.");
    expect(
        "The leader got a read. Two of three copies have answered a later message.",
        "The list of its answers to reads",
        answers,
        List.of(1L));
    HarmlessFailure.throwIf(
        !asked.equals(List.of("a", "b", "c")),
        "A read arrived. The leader asked %s, but it must ask a, b and c at once."
            .formatted(asked));
  }

  /** Plays the picture of page 5.4, with two reads at time 10 and a commit before time 20. */
  private static void checkReadsOfWhichOnlySomeAreConfirmed() {
    Sequencer leader = writerOf(new Shape(List.of(1, 1, 1), 2, 1));
    RecordingStep turn = new RecordingStep();
    List<Long> early = new ArrayList<>();
    List<Long> late = new ArrayList<>();
    turn.now = 10;
    leader.read(turn, 0, early::add);
    leader.read(turn, 0, early::add);
    turn.now = 11;
    acknowledgeFirstRecord(leader, turn, 1);
    long commit = leader.commit();
    turn.now = 20;
    turn.sent.clear();
    leader.read(turn, 0, late::add);
    leader.send(turn);

    turn.now = 30;
    acknowledgeFirstRecord(leader, turn, 11);
    String got =
        "Two reads arrived at time 10, and one at 20. At time 30, a and b answered the message of time 11.";
    assertThat(late)
        .withFailMessage(
            got
                + "\nThe leader answered the read of time 20, but should wait: another node may have led by then.")
        .isEmpty();
    int answeredInTime = early.size();
    boolean askedAgain = turn.sent.stream().anyMatch(sent -> sent.to().equals("c"));

    acknowledgeFirstRecord(leader, turn, 30);
    expectAtMost(
        "The copies have confirmed the leader twice after two reads.",
        "The number of answers to these reads",
        early.size(),
        2);
    for (long index : late) {
      expectAtLeast(
          "A read arrived after the commit of record 1, while earlier reads waited.",
          "Its index",
          index,
          commit);
    }
    HarmlessFailure.throwIf(
        answeredInTime < 2,
        got + "\nA read of time 10 still waits, but the leader should answer both.");
    HarmlessFailure.throwIf(
        !askedAgain,
        got
            + "\nThe read of time 20 waits for a heartbeat, but the leader should ask the copies for it.");
    HarmlessFailure.throwIf(
        late.isEmpty(),
        "A read arrived at time 20, and a and b have answered a message of time 30. The read still waits, but the leader should answer it.");
  }

  /** Runs a turn in which a and b answer the message of a time. */
  private static void acknowledgeFirstRecord(Sequencer leader, RecordingStep turn, long sentAt) {
    for (String node : List.of("a", "b")) {
      leader.onStored(turn, node, diskOf(node), stored(Stored.State.OPEN, 2, sentAt));
    }
    leader.send(turn);
    leader.answerReads();
    leader.send(turn);
  }

  @Test
  void segmentIsReplacedToIncludeANodeThatAnswersSteadily() {
    Sequencer patient =
        TestedLog.SEQUENCER.create(
            LogConfig.defaults(), 0, "s1", Chain.EMPTY, 1, List.of(), () -> nodes);
    patient.send(step);
    patient.lead(segment("s1", 1, "a", "a", "b"), 0);
    for (long millis = 0; millis <= 6_000; millis += 100) {
      step.now = millis * 1_000_000;
      for (String node : nodes) {
        patient.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, 1, step.now));
      }
      patient.send(step);
      assertThat(patient.mustBeReplaced(step.now)).as(millis + " ms").isEqualTo(millis > 5_000);
    }
  }

  @Test
  void segmentIsReplacedAsSoonAsANewVoterHasAnsweredForOneSecond() {
    nodes.remove("c");
    Sequencer writer =
        TestedLog.SEQUENCER.create(
            LogConfig.defaults(), 0, "s1", Chain.EMPTY, 1, List.of(), () -> nodes);
    writer.lead(segment("s1", 1, "a", "a", "b"), 0);
    nodes.add("c");
    writer.send(step);
    for (long millis = 0; millis <= 2_000; millis += 100) {
      step.now = millis * 1_000_000;
      for (String node : nodes) {
        writer.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, 1, step.now));
      }
      writer.send(step);
      assertThat(writer.mustBeReplaced(step.now)).as(millis + " ms").isEqualTo(millis >= 1_000);
    }
  }

  @Test
  void newVoterWhoseFirstAnswerIsLateDoesNotWaitForThirtySeconds() {
    nodes.remove("c");
    Chain before = new Chain(1, List.of(segment("z", 1, "a", "a", "b")));
    Sequencer writer =
        TestedLog.SEQUENCER.create(
            LogConfig.defaults(), 0, "s1", before, 1, List.of(), () -> nodes);
    writer.lead(segment("s1", 1, "a", "a", "b"), 0);
    nodes.add("c");
    writer.send(step);
    for (long millis = 400; millis <= 2_000; millis += 100) {
      step.now = millis * 1_000_000;
      long sentAt = millis == 400 ? 0 : step.now;
      for (String node : nodes) {
        writer.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, 1, sentAt));
      }
      writer.send(step);
      assertThat(writer.mustBeReplaced(step.now)).as(millis + " ms").isEqualTo(millis >= 1_400);
    }
  }

  @Test
  void segmentIsReplacedAtOnceIfANodeWithACopyWasRemoved() {
    assertThat(sequencer.mustBeReplaced(step.now)).isFalse();
    nodes.remove("c");
    assertThat(sequencer.mustBeReplaced(step.now)).isTrue();
  }

  @Test
  void nodeThatIsTooSlowForTheLoadIsTriedAgainAfterThirtySeconds() {
    LogConfig small = new LogConfig(300_000_000, 60_000_000, 50_000_000, 100, 4, 1, 1);
    Sequencer writer =
        TestedLog.SEQUENCER.create(small, 0, "s1", Chain.EMPTY, 1, List.of(), () -> nodes);
    writer.send(step);
    writer.lead(segment("s1", 1, "a", "a", "b", "c"), 0);
    for (long millis = 100; millis <= 31_000; millis += 100) {
      step.now = millis * 1_000_000;
      writer.append(ByteString.copyFromUtf8("x"));
      for (String node : nodes) {
        long tail = node.equals("c") ? 1 : writer.tail();
        writer.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, tail, step.now));
      }
      writer.send(step);
      assertThat(writer.mustBeReplaced(step.now)).as(millis + " ms").isEqualTo(millis > 30_000);
    }
  }

  @Test
  void segmentIsReplacedAtOnceIfOnlyANodeThatFellBehindIsLeft() {
    LogConfig small = new LogConfig(300_000_000, 60_000_000, 50_000_000, 100, 4, 1, 1);
    Sequencer writer =
        TestedLog.SEQUENCER.create(small, 0, "s1", Chain.EMPTY, 1, List.of(), () -> nodes);
    writer.send(step);
    writer.lead(segment("s1", 1, "a", "a", "b", "c"), 0);
    for (String text : List.of("u", "v", "w", "x", "y", "z")) { // four of them stay in memory
      writer.append(ByteString.copyFromUtf8(text));
      for (String node : List.of("a", "b", "c")) {
        long tail = node.equals("c") ? 1 : writer.tail();
        writer.onStored(step, node, diskOf(node), stored(Stored.State.OPEN, tail, step.now));
      }
      writer.send(step);
    }
    assertThat(writer.commit()).isEqualTo(7);
    assertThat(writer.mustBeReplaced(step.now)).isFalse();
    writer.append(ByteString.copyFromUtf8("w"));
    for (int answers = 0; answers < 12; answers++) { // b is down
      step.now += 100_000_000;
      writer.onStored(step, "a", 1, stored(Stored.State.OPEN, writer.tail(), step.now));
      writer.onStored(step, "c", 3, stored(Stored.State.OPEN, 1, step.now));
      writer.send(step);
    }
    assertThat(writer.leads()).isTrue();
    assertThat(writer.mustBeReplaced(step.now)).isTrue();
  }
}
