package io.raftlessons.cluster.log;

import static io.raftlessons.cluster.log.LogMessages.CONFIG;
import static io.raftlessons.cluster.log.LogMessages.chain;
import static io.raftlessons.cluster.log.LogMessages.diskOf;
import static io.raftlessons.cluster.log.LogMessages.seal;
import static io.raftlessons.cluster.log.LogMessages.segment;
import static io.raftlessons.cluster.log.LogMessages.store;
import static io.raftlessons.course.Expectations.expect;

import io.raftlessons.cluster.log.RecordingStep.Sent;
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
import org.junit.jupiter.api.Test;

/** Tests the cases in the comments of the exercises that a solution easily misses. */
class LogContractsTest {
  private static final List<String> NODES = List.of("a", "b", "c");

  private final RecordingStep step = new RecordingStep();
  private final LogServer server = TestedLog.PARTS.server().create(CONFIG);

  LogContractsTest() {
    server.chainChanged(step, 0, Chain.EMPTY);
  }

  /** Delivers a message to the log server, and returns its answer. */
  private Sent answerTo(String from, SegmentMessage message) {
    server.onMessage(step, from, message);
    List<Sent> answers = step.take(any -> true);
    HarmlessFailure.throwIf(
        answers.isEmpty(),
        "The node got a request for its copy. It sent nothing, but should answer.");
    return answers.get(0);
  }

  private LogServer.Copy copy() {
    HarmlessFailure.throwIf(
        server.copy("s1").isEmpty(),
        "The node got the first record of a new segment. It has no copy, but should begin one.");
    return server.copy("s1").orElseThrow();
  }

  private boolean reportsAsDeleted(long lsn) {
    ReadRecords read = ReadRecords.newBuilder().setFirst(lsn).setEnd(lsn + 1).build();
    server.onMessage(
        step, "b", SegmentMessage.newBuilder().setSegment("s1").setReadRecords(read).build());
    return step.take(SegmentMessage::hasRecords).stream()
        .anyMatch(sent -> sent.message().getRecords().getInSnapshots());
  }

  /** Returns an opener on b that replaces the last segment of a chain. */
  private SegmentOpener opener(Chain chain) {
    SegmentOpener opener =
        TestedLog.PARTS.opener().create(CONFIG, 0, "b", 2, "s2", chain, 1, () -> NODES);
    opener.onChain(step, chain);
    return opener;
  }

  private void deliver(SegmentOpener opener, String from, SegmentMessage.Builder message) {
    opener.onMessage(step, from, diskOf(from), message.build());
    opener.send(step);
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-4")
  @Bugs("P50")
  @Test
  void copyBeginsAtItsBaseAndStoresNoRecordTwice() {
    answerTo("a", store("s1", 2, 1, "y"));
    expect(
        "A node without a copy got record 2 of a segment that begins at record 1.",
        "The number of its copies",
        server.copy("s1").isPresent() ? 1 : 0,
        0);
    answerTo("a", store("s1", 1, 1, "x"));
    answerTo("a", store("s1", 1, 1, "x", "y"));
    String got = "A copy with record 1 got the records 1 and 2.";
    HarmlessFailure.throwIf(copy().tail() < 3, got + " It did not store record 2, but should.");
    expect(
        got,
        "The number of records that it has written in all",
        step.written.stream().mapToInt(change -> change.getAppend().getRecordsCount()).sum(),
        2);
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-5")
  @Bugs("P51")
  @Test
  void emptyCopyIsAcknowledgedOnlyWhenItIsOnDisk() {
    for (int message = 1; message <= 2; message++) {
      Sent answer = answerTo("a", store("s1", 1, 1));
      expect(
          "The node got message "
              + message
              + " without records for a new copy, which is not on disk yet.",
          "The number of answers that report an open copy before the sync",
          !answer.afterSync() && answer.message().getStored().getState() == Stored.State.OPEN
              ? 1
              : 0,
          0);
    }
  }

  @Points(1)
  @Exercise("5.2")
  @Rule("LS-7")
  @Bugs("P52")
  @Test
  void messageWithoutRecordsReportsTheCommitAndALivingWriter() {
    answerTo("a", store("s1", 1, 1, "x"));
    step.now = 299;
    answerTo("a", store("s1", 2, 2));
    step.now = 598;
    expect(
        "The writer sent a message without records at time 299, and the election timeout is 300. b asked for a seal at time 598.",
        "The field sealed of the answer",
        answerTo("b", seal("s1")).message().getSealed().getSealed(),
        false);
    HarmlessFailure.throwIf(
        copy().commit() < 2,
        "A message without records said that record 1 is committed. The copy ignored that, but should note it.");
    answerTo("a", store("s1", 4, 3, "w"));
    step.now = 897;
    expect(
        "The writer sent a record after a gap at time 598, and the election timeout is 300. b asked for a seal at time 897.",
        "The field sealed of the answer",
        answerTo("b", seal("s1")).message().getSealed().getSealed(),
        false);
  }

  @Points(1)
  @Exercise({"5.3", "5.2"})
  @Rule("LS-8")
  @Bugs("P53")
  @Test
  void sealedCopyAnswersEveryNode() {
    answerTo("a", store("s1", 1, 1, "x"));
    answerTo("a", seal("s1"));
    HarmlessFailure.throwIf(
        !answerTo("b", seal("s1")).message().getSealed().getSealed(),
        "The writer has just sealed the copy, and b asked for a seal. The copy refused, but should report its length.");
  }

  /** A recovery moves the base of the last segment to the tail of its only copy. */
  @Points(1)
  @Exercise({"5.3", "5.1"})
  @Rule("SO-3")
  @Bugs("P54")
  @Test
  void newSegmentNeverBeginsBeforeTheLastOne() {
    SegmentOpener opener = opener(chain(7, segment("s3", 10, "a", "b")));
    deliver(
        opener,
        "b",
        SegmentMessage.newBuilder()
            .setSegment("s3")
            .setSealed(Sealed.newBuilder().setSealed(true).setTail(10).setCommit(8)));
    for (Sent read : step.take(SegmentMessage::hasReadRecords)) {
      long first = read.message().getReadRecords().getFirst();
      HarmlessFailure.throwIf(
          first < 10,
          String.format(
              Locale.ROOT,
              "After a recovery, the last segment begins at record 10, and its only copy has the commit 8. The node copies from record %d on, but should copy nothing before the base.",
              first));
    }
  }

  @Points(1)
  @Exercise({"5.5", "5.2"})
  @Rule("SW-7")
  @Bugs("P55")
  @Test
  void copyReportsExactlyTheRecordsThatItHasDeleted() {
    answerTo("a", store("s1", 1, 1, "x", "y", "z"));
    server.trim(step, 0, 3);
    boolean deleted = reportsAsDeleted(2);
    server.trim(step, 0, 2);
    if (deleted) {
      expect(
          "The copy has deleted record 2. Then it was told that snapshots contain the records below 2, and a node asked for record 2.",
          "The field inSnapshots of the answer",
          reportsAsDeleted(2),
          true);
    }
    HarmlessFailure.throwIf(
        reportsAsDeleted(0),
        "The segment begins at record 1, and a node asked its copy for record 0. The copy reports that record as deleted, but should not, because it never had it.");
  }

  @Points(1)
  @Exercise({"5.5", "5.1", "5.3"})
  @Rule("SO-8")
  @Bugs("P56")
  @Test
  void noSegmentLeavesTheChainIfTooFewNodesHaveAnswered() {
    SegmentOpener opener =
        opener(chain(7, segment("s1", 1, "a", "a", "b", "c"), segment("s3", 10, "b", "b")));
    deliver(
        opener,
        "b",
        SegmentMessage.newBuilder()
            .setSegment("s3")
            .setSealed(
                Sealed.newBuilder().setSealed(true).setTail(12).setCommit(12).setInSnapshots(12)));
    for (String node : NODES) {
      deliver(
          opener,
          node,
          SegmentMessage.newBuilder()
              .setSegment("s2")
              .setStored(LogMessages.stored(Stored.State.OPEN, 12, 0)));
    }
    HarmlessFailure.throwIf(
        step.replacements.isEmpty(),
        "The only copy of the last segment is sealed, and all nodes have begun the new segment. The node still waits, but should replace the chain.");
    expect(
        "Only one of three nodes has reported a snapshot, and a commit needs two copies.",
        "The first record of the new chain",
        step.replacements.get(0).next().segments().stream().limit(1).map(Segment::base).toList(),
        List.of(1L));
  }
}
