package io.raftlessons.cluster.log;

import static io.raftlessons.cluster.log.LogMessages.CONFIG;
import static io.raftlessons.cluster.log.LogMessages.chain;
import static io.raftlessons.cluster.log.LogMessages.diskOf;
import static io.raftlessons.cluster.log.LogMessages.records;
import static io.raftlessons.cluster.log.LogMessages.segment;
import static io.raftlessons.cluster.log.LogMessages.stored;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static io.raftlessons.course.Expectations.expectAtMost;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.SegmentOpener.Outcome;
import io.raftlessons.cluster.log.SegmentOpener.Replaced;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.Sealed;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Stored;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Node b opens segment s2 after segment s1, which has copies on three nodes. */
class SegmentOpenerTest {
  private static final Segment LAST = segment("s1", 1, "a", "a", "b", "c");
  private static final Chain CHAIN = chain(7, LAST);

  private final RecordingStep step = new RecordingStep();
  private final SegmentOpener opener =
      TestedLog.PARTS
          .opener()
          .create(CONFIG, 0, "b", 2, "s2", CHAIN, 1, () -> List.of("a", "b", "c"));

  private List<String> asksToSeal() {
    return step.take(SegmentMessage::hasSeal).stream().map(RecordingStep.Sent::to).toList();
  }

  private void sealed(String node, long disk, long tail, long commit) {
    Sealed sealed = Sealed.newBuilder().setSealed(true).setTail(tail).setCommit(commit).build();
    opener.onMessage(
        step, node, disk, SegmentMessage.newBuilder().setSegment("s1").setSealed(sealed).build());
  }

  private void sealed(String node, long tail, long commit) {
    sealed(node, diskOf(node), tail, commit);
  }

  private void records(long first, String... texts) {
    Records records =
        Records.newBuilder().setFirst(first).addAllRecords(LogMessages.records(texts)).build();
    opener.onMessage(
        step, "c", 3, SegmentMessage.newBuilder().setSegment("s1").setRecords(records).build());
  }

  private void stored(String node, long tail) {
    Stored stored = LogMessages.stored(Stored.State.OPEN, tail, 0);
    opener.onMessage(
        step,
        node,
        diskOf(node),
        SegmentMessage.newBuilder().setSegment("s2").setStored(stored).build());
    opener.send(step);
  }

  /** Goes on until the opener has asked Raft to replace the chain. */
  private void untilReplacement() {
    opener.onChain(step, CHAIN);
    sealed("c", 3, 3);
    sealed("b", 3, 3);
    opener.send(step);
    stored("a", 3);
    stored("b", 3);
    stored("c", 3);
    assertThat(step.replacements).hasSize(1);
  }

  @Test
  void nodeFollowsANewerChain() {
    opener.onChain(step, chain(8, segment("s3", 4, "c", "a", "c")));
    assertThat(opener.outcome()).contains(Outcome.FOLLOWS);
    assertThat(step.sent).isEmpty();
  }

  @Test
  void ownCopyIsSealedLast() {
    opener.onChain(step, CHAIN);
    assertThat(asksToSeal()).containsExactly("a", "c");
    sealed("c", 3, 3);
    assertThat(asksToSeal()).containsExactly("b");
  }

  @Points(1)
  @Exercise({"5.3", "5.1"})
  @Rule("LS-1")
  @Bugs("P09")
  @Test
  void copyOnAnotherDiskIsNotTheOneThatMustBeSealed() {
    opener.onChain(step, CHAIN);
    step.sent.clear();
    sealed("c", 99, 1, 1);
    expect(
        "c has sealed a copy on a disk that the segment does not name.",
        "The list of nodes that b asks next",
        asksToSeal(),
        List.of());
  }

  @Points(1)
  @Exercise({"5.3", "5.1"})
  @Rule("LS-8")
  @Bugs("P06")
  @Test
  void copyThatHearsItsWriterDoesNotCountAsSealed() {
    opener.onChain(step, CHAIN);
    step.sent.clear();
    SegmentMessage refusal =
        SegmentMessage.newBuilder().setSegment("s1").setSealed(Sealed.getDefaultInstance()).build();
    opener.onMessage(step, "c", 3, refusal);
    expect(
        "c has refused to seal its copy.",
        "The list of nodes that b asks next",
        asksToSeal(),
        List.of());
  }

  @Points(1)
  @Exercise({"5.3", "5.1"})
  @Rule("SO-3")
  @Bugs("P05")
  @Test
  void recordsThatMayBeAcknowledgedAreCopiedIntoTheNewSegment() {
    checkRecordsInDoubt(3, List.of(2, 3));
    checkRecordsInDoubt(2, List.of(3));
    checkRecordsInDoubt(4, List.of(4, 3));
    checkRecordsInDoubt(5, List.of(2, 5, 3));
    opener.onChain(step, CHAIN);
    sealed("c", 5, 2);
    sealed("b", 4, 3);
    List<RecordingStep.Sent> reads = step.take(SegmentMessage::hasReadRecords);
    if (reads.isEmpty()) {
      opener.send(step);
      HarmlessFailure.throwIf(
          step.take(SegmentMessage::hasStore).isEmpty() && step.replacements.isEmpty(),
          "Two of three copies are sealed. The node still waits, but it must ask for their records.");
    }
    String situation =
        "The sealed copies have the tails 5 on c and 4 on b, and the highest commit is 3.";
    expect(
        situation,
        "The list of nodes that b asks for records",
        reads.stream().map(RecordingStep.Sent::to).toList(),
        List.of("c"));
    long first = reads.get(0).message().getReadRecords().getFirst();
    HarmlessFailure.throwIf(
        first >= LAST.base() && first < 3,
        String.format(
            Locale.ROOT,
            "A sealed copy knows that the records below 3 are committed. The node copies from record %d on, but it must begin at record 3.",
            first));
    expect(situation, "The first record that b copies", first, 3);
    records(3, "x", "y");
    opener.send(step);
    expect(
        "b has read records 3 and 4 for the new segment.",
        "The list of records that it sends to a",
        firstSentToA(),
        List.of(3L));
    stored("a", 4);
    expect(
        "a has stored record 3 of the new segment.",
        "The list of records that b sends to a next",
        firstSentToA(),
        List.of(4L));
  }

  /**
   * Lets b seal the last segment of a chain.
   *
   * @param answers the answers of b, c and so on
   */
  private static SegmentOpener afterSeal(RecordingStep turn, Chain chain, List<Sealed> answers) {
    Segment last = chain.last().orElseThrow();
    List<String> nodes = List.copyOf(last.disks().keySet());
    SegmentOpener next =
        TestedLog.PARTS.opener().create(CONFIG, 0, "b", 2, "s4", chain, 1, () -> nodes);
    next.onChain(turn, chain);
    for (int i = answers.size() - 1; i >= 0; i--) {
      String node = nodes.get(i + 1);
      next.onMessage(
          turn,
          node,
          diskOf(node),
          SegmentMessage.newBuilder().setSegment(last.id()).setSealed(answers.get(i)).build());
    }
    next.send(turn);
    return next;
  }

  /** Plays the picture of page 5.3, in which only record 1 is known to be committed. */
  private static void checkRecordsInDoubt(int nodes, List<Integer> tails) {
    RecordingStep turn = new RecordingStep();
    Chain chain = chain(7, segment("s1", 1, nodes / 2 + 1, LogMessages.nodes(nodes)));
    afterSeal(
        turn,
        chain,
        tails.stream()
            .map(tail -> Sealed.newBuilder().setSealed(true).setTail(tail).setCommit(2).build())
            .toList());
    String got =
        "A segment has "
            + nodes
            + " copies. The sealed ones have the tails "
            + tails
            + " and the commit 2.";
    assertThat(turn.sent.stream().anyMatch(sent -> sent.message().hasStore()))
        .withFailMessage(
            got + "\nb began its segment without record 2, but should copy that record.")
        .isFalse();
    for (RecordingStep.Sent read : turn.take(SegmentMessage::hasReadRecords)) {
      expectAtMost(
          got, "The first record that b copies", read.message().getReadRecords().getFirst(), 2);
      for (int tail : tails) {
        expectAtLeast(
            got, "The tail up to which b copies", read.message().getReadRecords().getEnd(), tail);
      }
    }
  }

  /** Returns the first LSN of each message with a record of the new segment. */
  private List<Long> firstSentToA() {
    return step.take(m -> m.getStore().getRecordsCount() > 0).stream()
        .filter(sent -> sent.to().equals("a"))
        .map(sent -> sent.message().getStore().getFirst())
        .toList();
  }

  @Test
  void chainIsReplacedOnlyWhenEnoughNodesHaveTheCopiedRecords() {
    opener.onChain(step, CHAIN);
    sealed("c", 4, 3);
    sealed("b", 4, 3);
    records(3, "x");
    opener.send(step);
    stored("a", 4);
    stored("b", 3);
    step.now = 50;
    opener.send(step);
    assertThat(step.replacements).as("b lacks a record").isEmpty();
    stored("b", 4);
    assertThat(step.replacements).as("c has some time left").isEmpty();
    step.now = 100;
    opener.send(step);
    Segment next = step.replacements.get(0).next().last().orElseThrow();
    assertThat(next.disks()).containsOnlyKeys("a", "b");
    assertThat(next.base()).isEqualTo(3);
  }

  @Test
  void winnerLeads() {
    untilReplacement();
    assertThat(step.replacements.get(0).expected()).isEqualTo(CHAIN);
    opener.onReplaced(step, step.replacements.get(0).next(), Replaced.YES);
    assertThat(opener.outcome()).contains(Outcome.LEADS);
    assertThat(opener.sequencer().leads()).isTrue();
    assertThat(opener.chain().segments()).extracting(Segment::id).containsExactly("s1", "s2");
  }

  @Test
  void loserFollows() {
    untilReplacement();
    opener.onReplaced(step, step.replacements.get(0).next(), Replaced.NO);
    opener.onChain(step, chain(8, LAST, segment("s3", 3, "c", "a", "c")));
    assertThat(opener.outcome()).contains(Outcome.FOLLOWS);
  }

  @Test
  void nodeWhoseAnswerWasLostFindsOutThatItHasWon() {
    untilReplacement();
    opener.onReplaced(step, step.replacements.get(0).next(), Replaced.UNKNOWN);
    opener.onChain(step, step.replacements.get(0).next());
    assertThat(opener.outcome()).contains(Outcome.LEADS);
  }

  @Test
  void nodeWhoseRequestWasLostTriesAgain() {
    untilReplacement();
    opener.onReplaced(step, step.replacements.get(0).next(), Replaced.UNKNOWN);
    opener.onChain(step, CHAIN);
    assertThat(opener.outcome()).isEmpty();
    assertThat(step.replacements).hasSize(2);
    assertThat(step.replacements.get(1)).isEqualTo(step.replacements.get(0));
  }

  @Test
  void answerToAnEarlierAttemptIsIgnored() {
    untilReplacement();
    opener.onReplaced(step, chain(8, LAST, segment("x", 3, "b", "a", "b")), Replaced.YES);
    assertThat(opener.outcome()).isEmpty();
  }

  /** Returns the bases of the segments in the new chain. */
  private List<Long> basesAfterSnapshots(long ofB, long ofC) {
    Chain older = chain(7, LAST, segment("s3", 10, "a", "a", "b", "c"));
    SegmentOpener next =
        TestedLog.PARTS
            .opener()
            .create(CONFIG, 0, "b", 2, "s2", older, 1, () -> List.of("a", "b", "c"));
    next.onChain(step, older);
    for (String node : List.of("c", "b")) {
      Sealed sealed =
          Sealed.newBuilder()
              .setSealed(true)
              .setTail(12)
              .setCommit(12)
              .setInSnapshots(node.equals("b") ? ofB : ofC)
              .build();
      next.onMessage(
          step,
          node,
          diskOf(node),
          SegmentMessage.newBuilder().setSegment("s3").setSealed(sealed).build());
    }
    next.send(step);
    for (String node : List.of("a", "b", "c")) {
      Stored stored = LogMessages.stored(Stored.State.OPEN, 12, 0);
      next.onMessage(
          step,
          node,
          diskOf(node),
          SegmentMessage.newBuilder().setSegment("s2").setStored(stored).build());
    }
    next.send(step);
    HarmlessFailure.throwIf(
        step.replacements.isEmpty(),
        "All records are committed and all nodes have answered, so the node should open a segment. It opens none.");
    return step.replacements.remove(0).next().segments().stream().map(Segment::base).toList();
  }

  @Points(1)
  @Exercise({"5.5", "5.1", "5.3"})
  @Rule("SO-8")
  @Bugs("P24")
  @Test
  void segmentLeavesTheChainWhenTwoNodesHaveItInSnapshots() {
    String situation =
        "The segments begin at 1 and 10, and the new one at 12. Snapshots have the records below ";
    expect(
        situation + "10 on b, and below 9 on c.",
        "The list of bases in the new chain",
        basesAfterSnapshots(10, 9),
        List.of(1L, 10L, 12L));
    checkChainAfterSnapshots(3, List.of(121, 91), 50);
    checkChainAfterSnapshots(3, List.of(91, 121), 50);
    checkChainAfterSnapshots(3, List.of(121, 0), 1);
    checkChainAfterSnapshots(2, List.of(121), 1);
    checkChainAfterSnapshots(4, List.of(121, 121), 1);
    checkChainAfterSnapshots(5, List.of(121, 40, 91), 1);
    List<Long> bases = basesAfterSnapshots(10, 10);
    HarmlessFailure.throwIf(
        bases.equals(List.of(1L, 10L, 12L)),
        "Two nodes have all records of the first segment in snapshots, so it should leave the chain. It stays.");
    expect(
        situation + "10 on two nodes.",
        "The list of bases in the new chain",
        bases,
        List.of(10L, 12L));
    List<Long> last = basesAfterSnapshots(12, 12);
    HarmlessFailure.throwIf(
        last.equals(List.of(10L, 12L)) || last.equals(List.of(1L, 10L, 12L)),
        "Two nodes have all records of the second segment in snapshots, so it should leave the chain. It stays.");
    expect(
        situation + "12 on two nodes.", "The list of bases in the new chain", last, List.of(12L));
  }

  /**
   * Plays the picture of page 5.5.
   *
   * @param snapshots for each node that answers the seal, the LSN after its snapshots
   * @param needed the base of the first segment that must stay in the chain
   */
  private static void checkChainAfterSnapshots(int count, List<Integer> snapshots, long needed) {
    List<String> nodes = LogMessages.nodes(count);
    int toCommit = count / 2 + 1;
    Chain chain =
        chain(
            7,
            segment("s1", 1, toCommit, nodes),
            segment("s2", 50, toCommit, nodes),
            segment("s3", 100, toCommit, nodes));
    Sealed.Builder answer = Sealed.newBuilder().setSealed(true).setTail(130).setCommit(130);
    RecordingStep turn = new RecordingStep();
    SegmentOpener next =
        afterSeal(
            turn,
            chain,
            snapshots.stream().map(lsn -> answer.setInSnapshots(lsn).build()).toList());
    Stored stored = LogMessages.stored(Stored.State.OPEN, 130, 0);
    for (String node : nodes) {
      next.onMessage(
          turn,
          node,
          diskOf(node),
          SegmentMessage.newBuilder().setSegment("s4").setStored(stored).build());
    }
    next.send(turn);
    String got =
        String.format(
            Locale.ROOT,
            "The segments begin at 1, 50 and 100, and a commit needs %d of %d nodes.\nThe nodes that have answered have snapshots of the records below %s.",
            toCommit,
            count,
            snapshots);
    for (RecordingStep.Replacement replacement : turn.replacements) {
      expectAtMost(
          got,
          "The first record of the new chain",
          replacement.next().segments().get(0).base(),
          needed);
    }
  }

  /** After a recovery, the only copy may know of commits that it has not received. */
  @Points(1)
  @Exercise({"5.3", "5.1", "5.2"})
  @Rule("SO-3")
  @Bugs("P27")
  @Test
  void newSegmentBeginsNotAfterTheLastRecord() {
    opener.onChain(step, chain(7, segment("s1", 3, "a", "b")));
    sealed("b", 3, 9);
    opener.send(step);
    stored("a", 3);
    stored("b", 3);
    stored("c", 3);
    HarmlessFailure.throwIf(
        !step.take(SegmentMessage::hasReadRecords).isEmpty() && step.replacements.isEmpty(),
        "All records of the sealed copy are committed. The node copies some of them, but it must copy none.");
    HarmlessFailure.throwIf(
        step.replacements.isEmpty() && step.take(SegmentMessage::hasStore).isEmpty(),
        "The only copy is sealed. The node still waits, but it must begin the new segment.");
    String situation =
        "After a recovery, the only copy of the last segment has the tail 3 and the commit 9.";
    HarmlessFailure.throwIf(
        step.replacements.isEmpty(),
        situation + " The node does not replace the chain, but its segment should begin at 3.");
    long base = step.replacements.get(0).next().last().orElseThrow().base();
    HarmlessFailure.throwIf(
        base > 3, situation + " The new segment begins at " + base + ", but should begin at 3.");
    expect(situation, "The base of the new segment", base, 3);
  }

  /** Lets all nodes store the first record of a partition, and returns the chains that result. */
  private List<Chain> firstChains(LogConfig config, List<String> nodes) {
    SegmentOpener first =
        TestedLog.PARTS.opener().create(config, 0, "b", 2, "s2", Chain.EMPTY, 1, () -> nodes);
    first.onChain(step, Chain.EMPTY);
    first.send(step);
    for (String node : nodes) {
      first.onMessage(
          step,
          node,
          diskOf(node),
          SegmentMessage.newBuilder()
              .setSegment("s2")
              .setStored(LogMessages.stored(Stored.State.OPEN, 1, 0))
              .build());
      first.send(step);
    }
    return step.replacements.stream().map(RecordingStep.Replacement::next).toList();
  }

  @Test
  void recordNeedsCopiesOnAMajority() {
    List<Chain> chains = firstChains(CONFIG, List.of("a", "b", "c", "d", "e"));
    Segment segment = chains.get(0).last().orElseThrow();
    assertThat(segment.copiesToCommit()).isEqualTo(3);
    assertThat(TestedLog.RULES.create().copiesToSeal(segment))
        .as("two of five nodes may fail")
        .isEqualTo(3);
  }

  @Test
  void nodeThatIsAloneOpensNoSegmentIfRecordsNeedTwoCopies() {
    LogConfig twoCopies = new LogConfig(300, 60, 50, 3, 1_000, 1, 2);
    assertThat(firstChains(twoCopies, List.of("b"))).isEmpty();
    Segment segment = firstChains(twoCopies, List.of("a", "b")).get(0).last().orElseThrow();
    assertThat(segment.copiesToCommit()).isEqualTo(2);
  }
}
