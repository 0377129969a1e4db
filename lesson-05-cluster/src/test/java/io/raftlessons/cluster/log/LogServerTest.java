package io.raftlessons.cluster.log;

import static io.raftlessons.cluster.log.LogMessages.CONFIG;
import static io.raftlessons.cluster.log.LogMessages.chain;
import static io.raftlessons.cluster.log.LogMessages.seal;
import static io.raftlessons.cluster.log.LogMessages.segment;
import static io.raftlessons.cluster.log.LogMessages.store;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtMost;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.RecordingStep.Sent;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.cluster.log.wire.SealCopy;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.ReadRecords;
import io.raftlessons.wire.Sealed;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import io.raftlessons.wire.Stored;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogServerTest {
  private final RecordingStep step = new RecordingStep();
  private LogServer server = TestedLog.PARTS.server().create(CONFIG);

  LogServerTest() {
    server.chainChanged(step, 0, Chain.EMPTY);
  }

  private Sent answerTo(SegmentMessage message) {
    server.onMessage(step, "a", message);
    List<Sent> answers = step.take(m -> true);
    expect(
        "The log server got a message " + message.getBodyCase() + ".",
        "The number of its answers",
        answers.size(),
        1);
    return answers.get(0);
  }

  private Stored storedBy(SegmentMessage message) {
    return answerTo(message).message().getStored();
  }

  private Sealed sealedFor(String node) {
    return answerToSeal(node).message().getSealed();
  }

  private Sent answerToSeal(String node) {
    server.onMessage(step, node, seal("seg1"));
    List<Sent> answers = step.take(SegmentMessage::hasSealed);
    expect(
        node + " asked the log server to seal its copy.",
        "The number of its answers",
        answers.size(),
        1);
    return answers.get(0);
  }

  /** Seals the copy like a node that reads its copy store. */
  private void loadSeal() {
    SealCopy seal = SealCopy.getDefaultInstance();
    server.load(CopyChange.newBuilder().setSegment("seg1").setSeal(seal).build(), step.now);
  }

  private void sync() {
    step.written.forEach(change -> server.persisted(step, change));
  }

  private void restart() {
    server = TestedLog.PARTS.server().create(CONFIG);
    step.written.forEach(change -> server.load(change, step.now));
    server.chainChanged(step, 0, Chain.EMPTY);
  }

  private LogServer.Copy copy() {
    return server
        .copy("seg1")
        .orElseThrow(
            () ->
                new AssertionError(
                    "The log server got the first records of the new segment seg1, whose writer has read"
                        + " the same chain.\nIt has no copy, but stateOfNewCopy should let it begin one."));
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-2")
  @Bugs("P03")
  @Test
  void sealedCopyAcceptsNoRecord() {
    storedBy(store("seg1", 1, 1, "x"));
    loadSeal();
    expect(
        "A sealed copy with record 1 got record 2.",
        "The state in its answer",
        storedBy(store("seg1", 2, 1, "y")).getState(),
        Stored.State.SEALED);
    expect("A sealed copy with record 1 got record 2.", "Its tail", copy().tail(), 2);
    sync();
    expect(
        "A sealed copy got a message without records, with which a leader confirms a read.",
        "The state in its answer",
        storedBy(store("seg1", 2, 1)).getState(),
        Stored.State.SEALED);
    expect(
        "A sealed copy with record 1 got that record again.",
        "The state in its answer",
        storedBy(store("seg1", 1, 1, "x")).getState(),
        Stored.State.SEALED);
  }

  @Test
  void copyBeginsOnlyWithTheFirstRecordOfItsSegment() {
    assertThat(storedBy(store("seg1", 2, 1, "y")).getState()).isEqualTo(Stored.State.UNKNOWN);
    assertThat(server.copy("seg1")).isEmpty();
    assertThat(storedBy(store("seg1", 1, 1, "x")).getState()).isEqualTo(Stored.State.OPEN);
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-3")
  @Bugs("P13")
  @Test
  void deletedCopyDoesNotComeBackAsAnOpenOne() {
    storedBy(store("seg1", 1, 1, "x"));
    loadSeal();
    server.chainChanged(step, 0, chain(1, segment("seg2", 1, "b", "b", "c")));
    expect(
        "Segment seg2 has replaced segment seg1 in the chain.",
        "The number of copies of seg1",
        server.copy("seg1").stream().count(),
        0);
    expect(
        "The log server got a record of segment seg1, which was replaced in the chain.",
        "The state in its answer",
        storedBy(store("seg1", 1, 1, "x")).getState(),
        Stored.State.SEALED);
    expect(
        "The log server got a record of segment seg1, which was replaced in the chain.",
        "The number of copies of seg1",
        server.copy("seg1").stream().count(),
        0);
    checkSegmentsOfPastAndPresent();
  }

  private void checkSegmentsOfPastAndPresent() {
    server.chainChanged(step, 0, chain(5, segment("seg2", 1, "b", "b", "c")));
    storedBy(store("seg1", 1, 1));
    expect(
        "Segment seg1 left the chain several versions ago. Then its writer sent a message without records.",
        "The number of copies of seg1",
        server.copy("seg1").stream().count(),
        0);
    storedBy(store("seg2", 2, 1, "y"));
    expect(
        "A node without a copy got record 2 of seg2, which is in its chain and begins at record 1.",
        "The number of copies of seg2",
        server.copy("seg2").stream().count(),
        0);
  }

  /** This test has no points, because the contract of exercise 5.2 allows a needless refusal. */
  @Test
  void writerWithANewerChainMayBeginASegment() {
    server.chainChanged(step, 0, chain(5, segment("seg2", 1, "b", "b", "c")));
    Store ofNewLeader = Store.newBuilder().setChainVersion(6).setBase(3).setFirst(3).build();
    Stored answer =
        storedBy(SegmentMessage.newBuilder().setSegment("seg4").setStore(ofNewLeader).build());
    assertThat(answer.getState()).isEqualTo(Stored.State.OPEN);
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-4")
  @Bugs("P18")
  @Test
  void recordsAfterAGapAreNotStored() {
    storedBy(store("seg1", 1, 1, "x"));
    sync();
    Stored answer = storedBy(store("seg1", 3, 1, "z"));
    expectAtMost(
        "A copy with record 1 got record 3.", "The tail in its answer", answer.getTail(), 2);
    expect("A copy with record 1 got record 3.", "Its tail", copy().tail(), 2);
    HarmlessFailure.throwIf(
        !answer.getGap() || answer.getTail() < 2,
        String.format(
            Locale.ROOT,
            "The copy has record 1 and received record 3. It must answer with a gap and the tail 2, but gap is %s and the tail is %d.",
            answer.getGap(),
            answer.getTail()));
    HarmlessFailure.throwIf(
        !storedBy(store("seg1", 3, 1)).getGap(),
        "Record 2 was lost, and a copy with record 1 got a message without records that begins at 3.\n"
            + "It reported no gap, but should, so that the writer sends record 2 again.");
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-5")
  @Bugs("P19")
  @Test
  void recordsAreAcknowledgedWhenTheyAreOnDisk() {
    Sent first = answerTo(store("seg1", 1, 1, "x"));
    assertThat(first.afterSync())
        .withFailMessage("A copy got record 1. It answered at once, but should wait for the disk.")
        .isTrue();
    expectAtMost(
        "A copy got record 1.", "The tail in its answer", first.message().getStored().getTail(), 2);
    sync();
    answerTo(store("seg1", 2, 1, "y"));
    Sent repeated = answerTo(store("seg1", 2, 1, "y"));
    if (!repeated.afterSync()) {
      expectAtMost(
          "A copy got record 2 again, which is only in its memory, and answered at once.",
          "The tail in its answer",
          repeated.message().getStored().getTail(),
          2);
    }
    checkAnswerWhileRecordTwoIsInMemory("a message without records", store("seg1", 3, 1));
    checkAnswerWhileRecordTwoIsInMemory("record 4", store("seg1", 4, 1, "w"));
    checkAnswerWhileRecordTwoIsInMemory("record 1 again", store("seg1", 1, 1, "x"));
    checkAnswerWhileRecordTwoIsInMemory("records 1 to 3", store("seg1", 1, 1, "x", "y", "z"));
    HarmlessFailure.throwIf(
        first.message().getStored().getTail() < 2
            || (!repeated.afterSync() && repeated.message().getStored().getTail() < 2),
        "Record 1 is on disk when the answer leaves, so the tail in the answer should be 2. It is lower.");
    sync();
    HarmlessFailure.throwIf(
        answerTo(store("seg1", copy().tail(), 1)).afterSync(),
        "A copy has all its records on disk, and got a message without records. Its answer waits for the disk, but should leave at once.");
  }

  private void checkAnswerWhileRecordTwoIsInMemory(String content, SegmentMessage message) {
    Sent answer = answerTo(message);
    String got = "A copy with record 1 on disk and record 2 in memory got " + content;
    long tail = answer.message().getStored().getTail();
    if (answer.afterSync()) {
      expectAtMost(got + ".", "The tail in its answer", tail, copy().tail());
    } else {
      expectAtMost(got + ", and answered at once.", "The tail in its answer", tail, 2);
    }
  }

  /** Otherwise a leader would take a node with a slow disk for one that has failed. */
  @Test
  void messageWithoutNewRecordsIsAnsweredAtOnce() {
    storedBy(store("seg1", 1, 1, "x"));
    sync();
    storedBy(store("seg1", 2, 1, "y"));
    assertThat(answerTo(store("seg1", 2, 1, "y")).afterSync()).isFalse();
    assertThat(answerTo(store("seg1", 3, 1)).afterSync()).isFalse();
  }

  @Test
  void emptyCopyIsAcknowledgedWhenItIsOnDisk() {
    assertThat(answerTo(store("seg1", 1, 1)).afterSync()).isTrue();
    assertThat(answerTo(store("seg1", 1, 1)).afterSync()).as("not synced yet").isTrue();
    sync();
    assertThat(answerTo(store("seg1", 1, 1)).afterSync()).isFalse();
  }

  @Test
  void knownRecordsAreSkipped() {
    storedBy(store("seg1", 1, 1, "x"));
    assertThat(storedBy(store("seg1", 1, 1, "x", "y")).getTail()).isEqualTo(3);
    assertThat(step.written.get(step.written.size() - 1).getAppend().getRecordsList())
        .isEqualTo(LogMessages.records("y"));
  }

  @Test
  void commitOnlyRisesAndSurvivesARestart() {
    storedBy(store("seg1", 1, 1, "x", "y"));
    storedBy(store("seg1", 3, 3, "z"));
    storedBy(store("seg1", 4, 2));
    assertThat(copy().commit()).isEqualTo(3);
    restart();
    assertThat(copy()).isEqualTo(new LogServer.Copy("seg1", 1, 4, 3, false));
  }

  @Points(1)
  @Exercise({"5.3", "5.2"})
  @Rule("LS-7")
  @Bugs("P11")
  @Test
  void copyThatHearsItsWriterRefusesToBeSealed() {
    storedBy(store("seg1", 1, 1, "x"));
    step.now = 299;
    expect(
        "A copy heard its writer at time 0, and the election timeout is 300. b asked for the seal at time 299.",
        "The flag \"sealed\" in its answer",
        sealedFor("b").getSealed(),
        false);
    expect(
        "A copy refused a seal, and then got record 2.",
        "The state in its answer",
        storedBy(store("seg1", 2, 1, "y")).getState(),
        Stored.State.OPEN);
    step.now = 299 + 299;
    assertThat(sealedFor("b").getSealed())
        .withFailMessage(
            "The writer's last record arrived at time 299, and the election timeout is 300. The copy let b seal it at time 598, but it must refuse.")
        .isFalse();
    step.now = 299 + 301;
    expect(
        "A copy heard its writer at time 299, and the election timeout is 300. b asked for the seal at time 600.",
        "The flag \"sealed\" in its answer",
        sealedFor("b").getSealed(),
        true);
  }

  @Test
  void restartedCopyRefusesToBeSealedForAnElectionTimeout() {
    storedBy(store("seg1", 1, 1, "x"));
    step.now = 1_000;
    restart();
    assertThat(sealedFor("b").getSealed()).isFalse();
    step.now = 1_300;
    assertThat(sealedFor("b").getSealed()).isTrue();
  }

  @Test
  void emptyCopyReportsAGapAfterARestart() {
    storedBy(store("seg1", 1, 1));
    restart();
    assertThat(storedBy(store("seg1", 2, 1)).getGap()).isTrue();
  }

  @Test
  void writerMaySealItsCopyAtAnyTime() {
    storedBy(store("seg1", 1, 1, "x"));
    assertThat(sealedFor("a").getSealed()).isTrue();
  }

  @Points(1)
  @Exercise({"5.3", "5.2"})
  @Rule("LS-8")
  @Bugs("P20")
  @Test
  void sealIsAnsweredWhenItIsOnDiskAndStaysAfterARestart() {
    storedBy(store("seg1", 1, 1, "x"));
    Sent answer = answerToSeal("a");
    boolean refusedWriter = !answer.message().getSealed().getSealed();
    if (refusedWriter) {
      step.now = 301; // a refusal must not hide what the copy does when it accepts
      answer = answerToSeal("a");
    }
    String refusal =
        "The writer a asked for the seal. The copy refused, but it must not refuse its own writer.";
    HarmlessFailure.throwIf(!answer.message().getSealed().getSealed(), refusal);
    assertThat(answer.afterSync())
        .withFailMessage(
            "The writer asked for the seal. The copy answered at once, but should wait until the seal is on disk.")
        .isTrue();
    expect(
        "A copy with record 1 was sealed.",
        "The tail in its answer",
        answer.message().getSealed().getTail(),
        2);
    Sent repeated = answerToSeal("b");
    assertThat(repeated.message().getSealed().getSealed() && !repeated.afterSync())
        .withFailMessage(
            "b asked for the seal of a copy that is sealed only in memory.\n"
                + "The copy reported its length at once, but should wait until the seal is on disk.")
        .isFalse();
    restart();
    expect(
        "A sealed copy restarted, and got record 2.",
        "The state in its answer",
        storedBy(store("seg1", 2, 1, "y")).getState(),
        Stored.State.SEALED);
    HarmlessFailure.throwIf(refusedWriter, refusal);
  }

  @Test
  void copyIsKeptUntilANewerChainLacksItsSegment() {
    server.chainChanged(step, 0, chain(5, segment("seg1", 1, "a", "a", "b")));
    SegmentMessage begun = store("seg2", 1, 1, "x");
    begun = begun.toBuilder().setStore(begun.getStore().toBuilder().setChainVersion(5)).build();
    storedBy(begun);
    server.chainChanged(step, 0, chain(5, segment("seg1", 1, "a", "a", "b")));
    assertThat(server.copy("seg2")).as("its writer may still replace chain 5").isPresent();
    server.chainChanged(step, 0, chain(6, segment("seg3", 1, "c", "c", "b")));
    assertThat(server.copy("seg2")).isEmpty();
  }

  @Points(1)
  @Exercise({"5.5", "5.2"})
  @Rule("SW-7")
  @Bugs("P21")
  @Test
  void recordsInSnapshotsAreDeletedAndStayDeletedAfterARestart() {
    storedBy(store("seg1", 1, 1, "x"));
    storedBy(store("seg1", 2, 1, "y"));
    storedBy(store("seg1", 3, 1, "z"));
    server.trim(step, 0, 3);
    for (CopyChange change : step.written) {
      expectAtMost(
          "A copy has records 1 to 3, and snapshots have records 1 and 2.",
          "The first record that it keeps",
          change.getTrim().getFirst(),
          3);
    }
    HarmlessFailure.throwIf(
        step.written.stream()
            .anyMatch(change -> change.hasTrim() && change.getTrim().getFirst() < 3),
        "Snapshots have records 1 and 2. The copy keeps some of them, but it must delete both.");
    for (int start = 1; start <= 2; start++) {
      SegmentMessage read =
          SegmentMessage.newBuilder()
              .setSegment("seg1")
              .setReadRecords(ReadRecords.newBuilder().setFirst(1).setEnd(4))
              .build();
      String situation =
          "A copy got records 1 to 3, and snapshots have records 1 and 2."
              + (start == 1 ? "" : " The node restarted.");
      expect(
          situation,
          "The flag \"inSnapshots\" in its answer about record 1",
          answerTo(read).message().getRecords().getInSnapshots(),
          true);
      expect(situation, "Its tail", copy().tail(), 4);
      expect(situation, "Its first uncommitted record", copy().commit(), 3);
      restartAfterTrimming();
    }
  }

  /** A node may have read these records from other nodes, so its snapshots can be ahead. */
  @Points(1)
  @Exercise({"5.5", "5.2"})
  @Rule("SW-7")
  @Bugs("P25")
  @Test
  void copyDoesNotClaimRecordsThatOnlySnapshotsHave() {
    storedBy(store("seg1", 1, 1, "x"));
    server.trim(step, 0, 9);
    expect("A copy has record 1, and snapshots have records 1 to 8.", "Its tail", copy().tail(), 2);
    ReadRecords second = ReadRecords.newBuilder().setFirst(2).setEnd(3).build();
    Sent answer =
        answerTo(SegmentMessage.newBuilder().setSegment("seg1").setReadRecords(second).build());
    assertThat(answer.message().getRecords().getInSnapshots())
        .withFailMessage(
            "The copy has deleted record 1, and never had record 2. It must not answer that it has deleted record 2.")
        .isFalse();
    restartAfterTrimming();
    expect(
        "A copy has record 1, and snapshots have records 1 to 8. The node restarted.",
        "Its tail",
        copy().tail(),
        2);
  }

  /** Restarts like a node whose copy store has dropped what the newest trimming replaces. */
  private void restartAfterTrimming() {
    List<CopyChange> kept =
        Stream.concat(
                step.written.stream().filter(CopyChange::hasTrim),
                step.written.stream().filter(CopyChange::hasAppend))
            .toList();
    server = TestedLog.PARTS.server().create(CONFIG);
    kept.forEach(change -> server.load(change, step.now));
    server.chainChanged(step, 0, Chain.EMPTY);
  }
}
