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
    server.onMessage(step, node, seal("s1"));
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
    server.load(CopyChange.newBuilder().setSegment("s1").setSeal(seal).build(), step.now);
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
        .copy("s1")
        .orElseThrow(
            () ->
                new AssertionError(
                    "The log server got the first records of the new segment s1, whose writer has read"
                        + " the same chain.\nIt has no copy, but stateOfNewCopy should let it begin one."));
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-2")
  @Bugs("P03")
  @Test
  void sealedCopyAcceptsNoRecord() {
    storedBy(store("s1", 1, 1, "x"));
    loadSeal();
    expect(
        "A sealed copy with record 1 got record 2.",
        "The state in its answer",
        storedBy(store("s1", 2, 1, "y")).getState(),
        Stored.State.SEALED);
    expect("A sealed copy with record 1 got record 2.", "Its tail", copy().tail(), 2);
  }

  @Test
  void copyBeginsOnlyWithTheFirstRecordOfItsSegment() {
    assertThat(storedBy(store("s1", 2, 1, "y")).getState()).isEqualTo(Stored.State.UNKNOWN);
    assertThat(server.copy("s1")).isEmpty();
    assertThat(storedBy(store("s1", 1, 1, "x")).getState()).isEqualTo(Stored.State.OPEN);
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-3")
  @Bugs("P13")
  @Test
  void deletedCopyDoesNotComeBackAsAnOpenOne() {
    storedBy(store("s1", 1, 1, "x"));
    loadSeal();
    server.chainChanged(step, 0, chain(1, segment("s2", 1, "b", "b", "c")));
    expect(
        "Segment s2 has replaced segment s1 in the chain.",
        "The number of copies of s1",
        server.copy("s1").stream().count(),
        0);
    expect(
        "The log server got a record of segment s1, which was replaced in the chain.",
        "The state in its answer",
        storedBy(store("s1", 1, 1, "x")).getState(),
        Stored.State.SEALED);
    expect(
        "The log server got a record of segment s1, which was replaced in the chain.",
        "The number of copies of s1",
        server.copy("s1").stream().count(),
        0);
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-4")
  @Bugs("P18")
  @Test
  void recordsAfterAGapAreNotStored() {
    storedBy(store("s1", 1, 1, "x"));
    sync();
    Stored answer = storedBy(store("s1", 3, 1, "z"));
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
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-5")
  @Bugs("P19")
  @Test
  void recordsAreAcknowledgedWhenTheyAreOnDisk() {
    Sent first = answerTo(store("s1", 1, 1, "x"));
    assertThat(first.afterSync())
        .withFailMessage("A copy got record 1. It answered at once, but should wait for the disk.")
        .isTrue();
    expectAtMost(
        "A copy got record 1.", "The tail in its answer", first.message().getStored().getTail(), 2);
    sync();
    answerTo(store("s1", 2, 1, "y"));
    Sent repeated = answerTo(store("s1", 2, 1, "y"));
    if (!repeated.afterSync()) {
      expectAtMost(
          "A copy got record 2 again, which is only in its memory, and answered at once.",
          "The tail in its answer",
          repeated.message().getStored().getTail(),
          2);
    }
    HarmlessFailure.throwIf(
        first.message().getStored().getTail() < 2
            || (!repeated.afterSync() && repeated.message().getStored().getTail() < 2),
        "Record 1 is on disk when the answer leaves, so the tail in the answer should be 2. It is lower.");
  }

  /** Otherwise a leader would take a node with a slow disk for one that has failed. */
  @Test
  void messageWithoutNewRecordsIsAnsweredAtOnce() {
    storedBy(store("s1", 1, 1, "x"));
    sync();
    storedBy(store("s1", 2, 1, "y"));
    assertThat(answerTo(store("s1", 2, 1, "y")).afterSync()).isFalse();
    assertThat(answerTo(store("s1", 3, 1)).afterSync()).isFalse();
  }

  @Test
  void emptyCopyIsAcknowledgedWhenItIsOnDisk() {
    assertThat(answerTo(store("s1", 1, 1)).afterSync()).isTrue();
    assertThat(answerTo(store("s1", 1, 1)).afterSync()).as("not synced yet").isTrue();
    sync();
    assertThat(answerTo(store("s1", 1, 1)).afterSync()).isFalse();
  }

  @Test
  void knownRecordsAreSkipped() {
    storedBy(store("s1", 1, 1, "x"));
    assertThat(storedBy(store("s1", 1, 1, "x", "y")).getTail()).isEqualTo(3);
    assertThat(step.written.get(step.written.size() - 1).getAppend().getRecordsList())
        .isEqualTo(LogMessages.records("y"));
  }

  @Test
  void commitOnlyRisesAndSurvivesARestart() {
    storedBy(store("s1", 1, 1, "x", "y"));
    storedBy(store("s1", 3, 3, "z"));
    storedBy(store("s1", 4, 2));
    assertThat(copy().commit()).isEqualTo(3);
    restart();
    assertThat(copy()).isEqualTo(new LogServer.Copy("s1", 1, 4, 3, false));
  }

  @Points(1)
  @Exercise({"5.3", "5.2"})
  @Rule("LS-7")
  @Bugs("P11")
  @Test
  void copyThatHearsItsWriterRefusesToBeSealed() {
    storedBy(store("s1", 1, 1, "x"));
    step.now = 299;
    expect(
        "A copy heard its writer at time 0, and the election timeout is 300. b asked for the seal at time 299.",
        "The flag \"sealed\" in its answer",
        sealedFor("b").getSealed(),
        false);
    expect(
        "A copy refused a seal, and then got record 2.",
        "The state in its answer",
        storedBy(store("s1", 2, 1, "y")).getState(),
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
    storedBy(store("s1", 1, 1, "x"));
    step.now = 1_000;
    restart();
    assertThat(sealedFor("b").getSealed()).isFalse();
    step.now = 1_300;
    assertThat(sealedFor("b").getSealed()).isTrue();
  }

  @Test
  void emptyCopyReportsAGapAfterARestart() {
    storedBy(store("s1", 1, 1));
    restart();
    assertThat(storedBy(store("s1", 2, 1)).getGap()).isTrue();
  }

  @Test
  void writerMaySealItsCopyAtAnyTime() {
    storedBy(store("s1", 1, 1, "x"));
    assertThat(sealedFor("a").getSealed()).isTrue();
  }

  @Points(1)
  @Exercise({"5.3", "5.2"})
  @Rule("LS-8")
  @Bugs("P20")
  @Test
  void sealIsAnsweredWhenItIsOnDiskAndStaysAfterARestart() {
    storedBy(store("s1", 1, 1, "x"));
    Sent answer = answerToSeal("a");
    HarmlessFailure.throwIf(
        !answer.message().getSealed().getSealed(),
        "The writer a asked for the seal. The copy refused, but it must not refuse its own writer.");
    assertThat(answer.afterSync())
        .withFailMessage(
            "The writer asked for the seal. The copy answered at once, but should wait until the seal is on disk.")
        .isTrue();
    expect(
        "A copy with record 1 was sealed.",
        "The tail in its answer",
        answer.message().getSealed().getTail(),
        2);
    restart();
    expect(
        "A sealed copy restarted, and got record 2.",
        "The state in its answer",
        storedBy(store("s1", 2, 1, "y")).getState(),
        Stored.State.SEALED);
  }

  @Test
  void copyIsKeptUntilANewerChainLacksItsSegment() {
    server.chainChanged(step, 0, chain(5, segment("s1", 1, "a", "a", "b")));
    SegmentMessage begun = store("s2", 1, 1, "x");
    begun = begun.toBuilder().setStore(begun.getStore().toBuilder().setChainVersion(5)).build();
    storedBy(begun);
    server.chainChanged(step, 0, chain(5, segment("s1", 1, "a", "a", "b")));
    assertThat(server.copy("s2")).as("its writer may still replace chain 5").isPresent();
    server.chainChanged(step, 0, chain(6, segment("s3", 1, "c", "c", "b")));
    assertThat(server.copy("s2")).isEmpty();
  }

  @Points(1)
  @Exercise({"5.5", "5.2"})
  @Rule("SW-7")
  @Bugs("P21")
  @Test
  void recordsInSnapshotsAreDeletedAndStayDeletedAfterARestart() {
    storedBy(store("s1", 1, 1, "x"));
    storedBy(store("s1", 2, 1, "y"));
    storedBy(store("s1", 3, 1, "z"));
    server.trim(step, 0, 3);
    HarmlessFailure.throwIf(
        step.written.stream()
            .anyMatch(change -> change.hasTrim() && change.getTrim().getFirst() < 3),
        "Snapshots have records 1 and 2. The copy keeps some of them, but it must delete both.");
    for (int start = 1; start <= 2; start++) {
      SegmentMessage read =
          SegmentMessage.newBuilder()
              .setSegment("s1")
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
    storedBy(store("s1", 1, 1, "x"));
    server.trim(step, 0, 9);
    expect("A copy has record 1, and snapshots have records 1 to 8.", "Its tail", copy().tail(), 2);
    ReadRecords second = ReadRecords.newBuilder().setFirst(2).setEnd(3).build();
    Sent answer =
        answerTo(SegmentMessage.newBuilder().setSegment("s1").setReadRecords(second).build());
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
