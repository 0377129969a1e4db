package io.raftlessons.cluster.log;

import static io.raftlessons.cluster.log.LogMessages.CONFIG;
import static io.raftlessons.cluster.log.LogMessages.chain;
import static io.raftlessons.cluster.log.LogMessages.records;
import static io.raftlessons.cluster.log.LogMessages.segment;
import static io.raftlessons.cluster.log.LogMessages.store;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.Sealed;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Stored;
import io.raftlessons.wire.TakeOver;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Node b of three nodes. Its timer expires after 300 to 600. */
class PartitionLogTest {
  private static final Chain CHAIN = chain(1, segment("s1", 1, "a", "a", "b", "c"));
  private static final LogConfig WAITS_FOR_HOME = new LogConfig(300, 60, 50, 3, 1_000, 1, 1, 1_000);

  private final RecordingStep step = new RecordingStep();
  private final LogServer server = TestedLog.PARTS.server().create(CONFIG);
  private final List<ByteString> delivered = new ArrayList<>();
  private final List<String> nodesWithSnapshots = new ArrayList<>();
  private final List<String> voters = new ArrayList<>(List.of("a", "b", "c"));
  private PartitionLog log = create(0);

  /** Whether the state machine can take more records. */
  private boolean ready = true;

  /** Whether the listener has no work that a handover would interrupt. */
  private boolean drained = true;

  private int abandonedHandOvers;
  private final List<String> leaderships = new ArrayList<>();

  private PartitionLog create(int partition) {
    return create(CONFIG, partition);
  }

  private PartitionLog create(LogConfig config, int partition) {
    return new PartitionLog(
        config,
        TestedLog.PARTS,
        partition,
        "b",
        2,
        () -> 0,
        new OpeningDelay(config, () -> 0),
        server,
        () -> voters,
        List::of,
        new PartitionLog.Listener() {
          @Override
          public void committed(long first, List<ByteString> records) {
            delivered.addAll(records);
          }

          @Override
          public boolean isReady() {
            return ready;
          }

          @Override
          public boolean prepareHandOver() {
            return drained;
          }

          @Override
          public void handOverAbandoned() {
            abandonedHandOvers++;
          }

          @Override
          public void leadershipChanged(boolean leads, String reason) {
            leaderships.add((leads ? "begins: " : "ends: ") + reason);
          }

          @Override
          public void behind(String node) {
            nodesWithSnapshots.add(node);
          }
        },
        1,
        0);
  }

  /** Lets b open the segment s2, with copies on all nodes. */
  private void lead() {
    Chain own = chain(1, segment("s1", 1, "b", "a", "b", "c"));
    start(own);
    confirm(open(own));
  }

  /** Completes the attempt of b that waits for this chain. Returns the id of the new segment. */
  private String open(Chain chain) {
    log.onChain(step, chain);
    for (String node : List.of("a", "c")) {
      Sealed sealed = Sealed.newBuilder().setSealed(true).setTail(1).setCommit(1).build();
      answer(node, "s1", SegmentMessage.newBuilder().setSealed(sealed));
    }
    List<RecordingStep.Sent> stores = step.take(SegmentMessage::hasStore);
    expectAtLeast(
        "Two of three copies are sealed, and have no records.",
        "The number of messages of b for the new segment",
        stores.size(),
        1);
    String id = stores.get(0).message().getSegment();
    confirm(id);
    expectAtLeast(
        "All copies of the new segment have answered.",
        "The number of requests to replace the chain",
        step.replacements.size(),
        1);
    log.onReplaced(step, step.replacements.get(0).next(), SegmentOpener.Replaced.YES);
    log.endOfStep(step);
    assertThat(log.leads())
        .withFailMessage(
            "b has opened a segment, and Raft has accepted the chain. b does not lead, but should.")
        .isTrue();
    return id;
  }

  private void answer(String node, String segment, SegmentMessage.Builder answer) {
    log.onMessage(step, node, LogMessages.diskOf(node), answer.setSegment(segment).build());
    log.endOfStep(step);
  }

  /** Lets all copies answer that they are open now. */
  private void confirm(String segment) {
    confirm(segment, false);
  }

  private void confirm(String segment, boolean n1LacksOlderRecords) {
    for (String node : List.of("a", "b", "c")) {
      Stored stored =
          LogMessages.stored(Stored.State.OPEN, 1, step.now).toBuilder()
              .setLacksOlderRecords(n1LacksOlderRecords && node.equals("a"))
              .build();
      answer(node, segment, SegmentMessage.newBuilder().setStored(stored));
    }
  }

  /** Starts with this chain. Returns how often the chain was read since then. */
  private int start(Chain chain) {
    log.endOfStep(step);
    expect("b has started.", "The number of its requests for the chain", step.chainReads, 1);
    step.chainReads = 0;
    log.onChain(step, chain);
    log.endOfStep(step);
    return step.chainReads;
  }

  private int at(long now) {
    step.now = now;
    log.endOfStep(step);
    return step.chainReads;
  }

  private void receive(String from, SegmentMessage message) {
    if (log.accepts(from, message)) {
      server.onMessage(step, from, message);
      log.heard(step, from, message);
    }
    log.endOfStep(step);
  }

  private void answerRead(String... texts) {
    RecordingStep.Sent read = step.take(SegmentMessage::hasReadRecords).get(0);
    answerRead(read, Records.newBuilder().addAllRecords(records(texts)));
  }

  private void answerRead(RecordingStep.Sent read, Records.Builder answer) {
    answer.setFirst(read.message().getReadRecords().getFirst());
    log.onMessage(step, read.to(), 1, read.message().toBuilder().setRecords(answer).build());
    log.endOfStep(step);
  }

  /** Returns the requests for at least one record that the node has sent since the last call. */
  private List<RecordingStep.Sent> requestsForRecords() {
    return step.take(SegmentMessage::hasReadRecords).stream()
        .filter(
            sent ->
                sent.message().getReadRecords().getEnd()
                    > sent.message().getReadRecords().getFirst())
        .toList();
  }

  @Test
  void nodeOpensASegmentWhenTheLeaderIsSilent() {
    start(CHAIN);
    assertThat(at(200)).isZero();
    receive("a", store("s1", 1, 1));
    assertThat(at(499)).isZero();
    assertThat(at(500)).isEqualTo(1);
  }

  /** A removed leader may never learn of its removal, because Raft sends it no more entries. */
  @Test
  void nodeOpensASegmentAlthoughARemovedLeaderStillSendsHeartbeats() {
    start(CHAIN);
    receive("a", store("s1", 1, 1));
    voters.remove("a");
    for (long now = 50; now < 300; now += 50) {
      step.now = now;
      receive("a", store("s1", 1, 1));
    }
    assertThat(at(300)).isEqualTo(1);
    receive("c", LogMessages.seal("s1"));
    assertThat(server.copy("s1").orElseThrow().sealed()).isTrue();
  }

  @Points(1)
  @Exercise({"5.3", "5.2"})
  @Rule("SW-1")
  @Bugs("P01")
  @Test
  void nodeWithASealedCopyOpensASegmentToo() {
    start(CHAIN);
    receive("a", store("s1", 1, 1));
    step.now = 301;
    receive("c", LogMessages.seal("s1"));
    assertThat(server.copy("s1").map(LogServer.Copy::sealed).orElse(false))
        .withFailMessage(
            "c asked for the seal more than an election timeout after the last message of the writer. The copy of b is not sealed, but should be.")
        .isTrue();
    expect(
        "c sealed the copy of b and crashed. More than an election timeout has passed.",
        "The number of attempts of b to open a segment",
        at(602),
        1);
  }

  @Rule("SW-5")
  @Test
  void nodeWaitsTwiceTheDelayAfterAHandOver() {
    hearHandOver();
    assertThat(at(599)).isZero();
    assertThat(at(600)).isEqualTo(1);
  }

  @Test
  void unresponsiveVoterEndsTheLongerWaitAfterAHandOver() {
    hearHandOver();
    step.responsive = Set.of("a", "b");
    assertThat(at(300)).isEqualTo(1);
  }

  @Test
  void nodeWithAnOpenCopyWaitsTheUsualDelayAlthoughAllVotersAreResponsive() {
    step.responsive = Set.of("a", "b", "c");
    start(CHAIN);
    receive("a", store("s1", 1, 1));
    assertThat(at(300)).isEqualTo(1);
  }

  /** Lets b receive a seal from its leader at time 0, while all nodes are responsive. */
  private void hearHandOver() {
    step.responsive = Set.of("a", "b", "c");
    start(CHAIN);
    receive("a", store("s1", 1, 1));
    receive("a", LogMessages.seal("s1"));
  }

  @Test
  void replacedWriterIsNotTakenForTheLeader() {
    start(CHAIN);
    log.chainChanged(step, chain(2, CHAIN.segments().get(0), segment("s2", 4, "c", "b", "c")));
    step.now = 299;
    receive("a", store("s1", 1, 1));
    assertThat(at(600)).as("this node lacks records, so it waits twice as long").isEqualTo(1);
  }

  @Points(1)
  @Exercise({"5.3", "5.2"})
  @Rule("SW-1")
  @Bugs("P26")
  @Test
  void attemptOfAnotherNodeDelaysThisOneOnce() {
    start(CHAIN);
    step.now = 200;
    receive("c", LogMessages.seal("s1"));
    step.now = 400;
    receive("c", LogMessages.seal("s1"));
    String situation =
        "c asked for the seal at the times 200 and 400, and the election timeout is 300. The time is ";
    expect(situation + "499.", "The number of attempts of b to open a segment", at(499), 0);
    expect(situation + "501.", "The number of attempts of b to open a segment", at(501), 1);
    checkSeveralAttempts();
  }

  private static void checkSeveralAttempts() {
    LeaderWatch watch = TestedLog.PARTS.watch().create(new OpeningDelay(CONFIG, () -> 0), 0);
    watch.attemptHeard(100, "c seals s1");
    watch.attemptHeard(200, "c stores s2");
    watch.attemptHeard(300, "c stores s2");
    String got =
        "A node with a delay of 300 heard an attempt at time 100, and another at 200 and again at 300.";
    expect(got, "mustOpen at time 499", watch.mustOpen(499, false), false);
    expect(got, "mustOpen at time 501", watch.mustOpen(501, false), true);
    expect(
        got, "For a node that is behind, mustOpen at time 799", watch.mustOpen(799, true), false);
    expect(got, "For a node that is behind, mustOpen at time 801", watch.mustOpen(801, true), true);
  }

  @Test
  void firstNodeOfAPartitionOpensItsLogAtOnce() {
    assertThat(start(Chain.EMPTY)).isZero();
    log = create(1);
    step.chainReads = 0;
    assertThat(start(Chain.EMPTY)).isEqualTo(1);
  }

  @Test
  void otherNodeLeavesANewLogToItsHomeNodeForALimitedTime() {
    log = create(WAITS_FOR_HOME, 0);
    step.now = 5_000; // The timer has expired before Raft answers.
    assertThat(start(Chain.EMPTY)).isZero();
    step.now = 5_999;
    log.endOfStep(step);
    assertThat(log.openingSince()).isEmpty();
    step.now = 6_000;
    log.endOfStep(step);
    assertThat(log.openingSince()).isPresent();
  }

  @Test
  void waitForTheHomeNodeDelaysNeitherTheHomeNodeNorAFailover() {
    log = create(WAITS_FOR_HOME, 1);
    start(Chain.EMPTY);
    assertThat(log.openingSince()).isPresent();

    log = create(WAITS_FOR_HOME, 0);
    step.chainReads = 0;
    start(CHAIN);
    receive("a", store("s1", 1, 1));
    at(300);
    assertThat(log.openingSince()).isPresent();
  }

  @Test
  void restartedNodeLeavesAPartitionToItsHomeNodeEvenIfItWasTheLastLeader() {
    for (String writer : List.of("a", "b")) {
      log = create(WAITS_FOR_HOME, 0);
      step.chainReads = 0;
      step.now = 5_000; // The timer has expired before Raft answers.
      start(chain(1, segment("s1", 1, writer, "a", "b", "c")));
      assertThat(at(5_999)).isZero();
      assertThat(at(6_000)).isEqualTo(1);
    }
  }

  @Test
  void leaderReturnsAPartitionAtOnceToAHomeNodeThatHasStartedLate() {
    log = create(new LogConfig(300, 60, 50, 3, 1_000, 1, 1, 1), 0);
    Chain own = chain(1, segment("s1", 1, "b", "a", "b", "c"));
    start(own);
    at(1);
    confirm(open(own));
    assertThat(step.take(SegmentMessage::hasTakeOver))
        .singleElement()
        .extracting(RecordingStep.Sent::to)
        .isEqualTo("a");
  }

  @Test
  void attemptEndsWhenTheSlowLeaderIsHeardAgain() {
    start(CHAIN);
    at(300);
    log.onChain(step, CHAIN);
    assertThat(step.take(SegmentMessage::hasSeal)).isNotEmpty();
    receive("a", store("s1", 1, 1));
    at(500);
    assertThat(step.take(SegmentMessage::hasSeal)).isEmpty();
  }

  @Test
  void attemptGivesWayOnceToTheLeaderThatReplacesItsSegment() {
    start(CHAIN);
    at(300);
    receive("a", LogMessages.seal("s1"));
    assertThat(log.openingSince()).isEmpty();
    at(600);
    receive("a", LogMessages.seal("s1"));
    assertThat(log.openingSince()).hasValue(600);
  }

  @Test
  void newLeaderGetsAWholeTimeout() {
    start(CHAIN);
    step.now = 299;
    log.chainChanged(step, chain(2, segment("s2", 1, "c", "a", "b", "c")));
    assertThat(at(598)).isZero();
    assertThat(at(599)).isEqualTo(1);
  }

  @Test
  void leavingNodeDoesNotDeposeItsSuccessor() {
    start(CHAIN);
    log.decline(true);
    assertThat(at(1_000)).isZero();
    log.decline(false);
    assertThat(at(1_001)).isEqualTo(1);
  }

  @Test
  void nodeTakesOverASegmentThatItDidNotKnowWhenItWasAsked() {
    start(CHAIN);
    answer("a", "s2", SegmentMessage.newBuilder().setTakeOver(TakeOver.getDefaultInstance()));
    log.onChain(step, chain(2, segment("s2", 1, "a", "a", "b", "c")));
    at(1);
    assertThat(log.openingSince()).hasValue(1);
  }

  @Test
  void restartedLeaderOpensASegmentAtOnce() {
    assertThat(start(chain(1, segment("s1", 1, "b", "a", "b")))).isEqualTo(1);
  }

  @Test
  void nodeThatIsAskedToLeadOpensASegmentAtOnce() {
    start(CHAIN);
    SegmentMessage ask =
        SegmentMessage.newBuilder().setTakeOver(TakeOver.getDefaultInstance()).build();
    log.onMessage(step, "a", 1, ask);
    assertThat(step.chainReads).isEqualTo(1);
  }

  @Test
  void onlyCommittedRecordsAreDelivered() {
    start(CHAIN);
    receive("a", store("s1", 1, 1, "x", "y", "z"));
    assertThat(step.take(SegmentMessage::hasReadRecords)).isEmpty();
    receive("a", store("s1", 4, 3));
    answerRead("x", "y", "z");
    assertThat(delivered).isEqualTo(records("x", "y"));
  }

  @Test
  void recordsThatThisNodeLacksAreReadFromOthers() {
    start(CHAIN);
    log.chainChanged(step, chain(2, CHAIN.segments().get(0), segment("s2", 3, "c", "b", "c")));
    log.endOfStep(step);
    assertThat(step.sent).singleElement().extracting(RecordingStep.Sent::to).isEqualTo("a");
    answerRead();
    assertThat(step.sent).singleElement().extracting(RecordingStep.Sent::to).isEqualTo("c");
    answerRead("x", "y");
    assertThat(delivered).isEqualTo(records("x", "y"));
  }

  private static ReadOutcome into(List<Long> answers) {
    return new ReadOutcome() {
      @Override
      public void readyAt(long lsn) {
        answers.add(lsn);
      }

      @Override
      public void notLeader() {
        answers.add(Sequencer.NOT_LEADER);
      }
    };
  }

  @Test
  void leaderWithALeaseAnswersReadsWithoutAsking() {
    lead();
    List<Long> answers = new ArrayList<>();
    step.now = 290;
    log.readIndex(step, 297, into(answers));
    assertThat(answers).containsExactly(1L);
    step.now = 298;
    log.readIndex(step, 297, into(answers));
    assertThat(answers).as("another node may lead soon").hasSize(1);
  }

  @Points(1)
  @Exercise({"5.4", "5.1", "5.2", "5.3"})
  @Rule("SQ-7")
  @Bugs("P08")
  @Test
  void leaderWhoseOtherCopiesWereSealedAnswersNoRead() {
    lead();
    String segment = log.chain().last().orElseThrow().id();
    List<Long> answers = new ArrayList<>();
    step.now = 10;
    log.readIndex(step, 0, into(answers));
    Stored open = LogMessages.stored(Stored.State.OPEN, 1, 10);
    answer("b", segment, SegmentMessage.newBuilder().setStored(open));
    expect(
        "The leader got a read, and only its own copy has answered.",
        "The list of its answers to reads",
        answers,
        List.of());
    Stored sealed = LogMessages.stored(Stored.State.SEALED, 1, 10);
    answer("a", segment, SegmentMessage.newBuilder().setStored(sealed));
    answer("c", segment, SegmentMessage.newBuilder().setStored(sealed));
    HarmlessFailure.throwIf(
        answers.isEmpty(),
        "Two of three copies are sealed. The read still waits, but the node must answer that it does not lead.");
    expect(
        "The leader got a read, and two of three copies are sealed. NOT_LEADER is "
            + Sequencer.NOT_LEADER
            + ".",
        "The list of its answers to reads",
        answers,
        List.of(Sequencer.NOT_LEADER));
  }

  /** a is the first of three nodes, so it is the home of partition 0. */
  @Test
  void leaderHandsOverToHomeNodeThatHasAnsweredForTenSeconds() {
    log = create(LogConfig.defaults(), 0);
    lead();
    String id = log.chain().last().orElseThrow().id();
    while (step.now < 10_000_000_000L) {
      assertThat(step.take(SegmentMessage::hasTakeOver)).isEmpty();
      step.now += 250_000_000;
      confirm(id);
    }
    assertThat(step.take(SegmentMessage::hasTakeOver))
        .singleElement()
        .extracting(RecordingStep.Sent::to)
        .isEqualTo("a");
  }

  /** Lets b lead for 12 s, while its listener is not ready to hand over. Returns the segment. */
  private String leadWithoutDraining() {
    log = create(LogConfig.defaults(), 0);
    drained = false;
    lead();
    String id = log.chain().last().orElseThrow().id();
    while (step.now < 12_000_000_000L) {
      step.now += 250_000_000;
      confirm(id);
    }
    return id;
  }

  @Test
  void leaderAcceptsRecordsUntilItsListenerIsReadyToHandOver() {
    leadWithoutDraining();
    assertThat(step.take(SegmentMessage::hasTakeOver)).isEmpty();
    assertThat(log.append(ByteString.copyFromUtf8("call"))).isPresent();

    drained = true;
    log.endOfStep(step);
    assertThat(step.take(SegmentMessage::hasTakeOver)).hasSize(1);
    assertThat(abandonedHandOvers).isZero();
  }

  @Test
  void handOverIsAbandonedIfTheHomeNodeFallsSilent() {
    String id = leadWithoutDraining();
    for (int i = 0; i < 5; i++) {
      step.now += 250_000_000;
      Stored stored = LogMessages.stored(Stored.State.OPEN, 1, step.now);
      log.onMessage(
          step, "b", 2, SegmentMessage.newBuilder().setSegment(id).setStored(stored).build());
      answer("c", id, SegmentMessage.newBuilder().setStored(stored));
    }
    assertThat(abandonedHandOvers).isEqualTo(1);

    drained = true;
    log.endOfStep(step);
    assertThat(log.leads()).isTrue();
  }

  /**
   * A replaced node soon has the newest records. The older ones are in a snapshot, and to load that
   * takes longer.
   */
  @Test
  void leaderWaitsUntilHomeNodeHasOlderRecords() {
    log = create(LogConfig.defaults(), 0);
    lead();
    String id = log.chain().last().orElseThrow().id();
    for (boolean lacksRecords : List.of(true, false)) {
      for (long end = step.now + 12_000_000_000L; step.now < end; step.now += 250_000_000) {
        confirm(id, lacksRecords);
      }
      assertThat(step.take(SegmentMessage::hasTakeOver).isEmpty()).isEqualTo(lacksRecords);
    }
  }

  @Test
  void leaderThatWasRemovedHandsOverToAVoterAtOnce() {
    lead();
    voters.remove("b");
    log.endOfStep(step);
    assertThat(step.take(SegmentMessage::hasTakeOver))
        .singleElement()
        .extracting(RecordingStep.Sent::to)
        .isEqualTo("a");
    assertThat(log.leads()).isFalse();
  }

  @Test
  void beginAndEndOfALeadershipAreReportedOnceWithTheirReasons() {
    lead();
    voters.remove("b");
    at(1);
    log.chainChanged(step, chain(3, segment("s3", 1, "a", "a", "c")));
    at(2);
    assertThat(leaderships)
        .containsExactly(
            "begins: this node was its last leader",
            "ends: it is handed over to a, because this node has lost its vote");
  }

  @Test
  void leaderThatWasRemovedPrefersANodeWithAllRecords() {
    lead();
    confirm(log.chain().last().orElseThrow().id(), true);
    voters.remove("b");
    log.endOfStep(step);
    assertThat(step.take(SegmentMessage::hasTakeOver))
        .singleElement()
        .extracting(RecordingStep.Sent::to)
        .isEqualTo("c");
  }

  @Test
  void nodeThatNeedsDeletedRecordsLearnsWhichNodeHasASnapshot() {
    start(CHAIN);
    log.chainChanged(step, chain(2, CHAIN.segments().get(0), segment("s2", 3, "c", "a", "c")));
    log.endOfStep(step);
    SegmentMessage read = step.take(SegmentMessage::hasReadRecords).get(0).message();
    Records deleted = Records.newBuilder().setFirst(1).setInSnapshots(true).build();
    log.onMessage(step, "a", 1, read.toBuilder().setRecords(deleted).build());
    assertThat(nodesWithSnapshots).containsExactly("a");
    log.skipTo(3);
    assertThat(log.next()).isEqualTo(3);
  }

  /**
   * d was lost for ever, and so was the old disk of b. Only snapshots have their records now, and
   * no copy is left that could say so.
   */
  @Test
  void nodeAsksForSnapshotsIfNoCopyAnswers() {
    start(chain(2, segment("s1", 1, "d", "b", "d"), segment("s2", 3, "a", "a", "b", "c")));
    assertThat(step.take(SegmentMessage::hasReadRecords))
        .singleElement()
        .extracting(RecordingStep.Sent::to)
        .isEqualTo("d");
    at(2_999);
    assertThat(nodesWithSnapshots).as("d may still answer").isEmpty();
    at(3_000);
    assertThat(nodesWithSnapshots).containsExactly("a");
    at(5_999);
    assertThat(nodesWithSnapshots).as("a snapshot can be large").hasSize(1);
    at(6_000);
    assertThat(nodesWithSnapshots).as("that of a did not help").containsExactly("a", "c");
    assertThat(step.take(SegmentMessage::hasReadRecords)).as("d may come back").isNotEmpty();
  }

  @Test
  void nodeNeedsNoSnapshotBecauseItsStateMachineWasBusy() {
    start(chain(2, CHAIN.segments().get(0), segment("s2", 3, "c", "b", "c")));
    ready = false;
    at(2_000);
    ready = true;
    at(4_000);
    assertThat(nodesWithSnapshots).isEmpty();
    answerRead("x", "y");
    assertThat(delivered).hasSize(2);
  }

  @Test
  void unrequestedRecordsAreNotDeliveredBeforeTheStateMachineIsReady() {
    ready = false;
    start(chain(2, CHAIN.segments().get(0), segment("s2", 3, "c", "b", "c")));
    Records.Builder forOpener = Records.newBuilder().setFirst(1).addAllRecords(records("x", "y"));
    answer("a", "s1", SegmentMessage.newBuilder().setRecords(forOpener));
    assertThat(delivered).isEmpty();

    ready = true;
    at(100);
    answerRead("x", "y");
    assertThat(delivered).isEqualTo(records("x", "y"));
  }

  @Test
  void nodeNeedsNoSnapshotBecauseItsOwnDiskIsSlow() {
    start(CHAIN);
    receive("a", store("s1", 1, 4, "x", "y", "z"));
    at(4_000);
    assertThat(nodesWithSnapshots).isEmpty();
    answerRead("x", "y", "z");
    assertThat(delivered).hasSize(3);
  }

  /** One snapshot server may be busy, so the next attempt goes to another node. */
  @Test
  void nodeWaitsAfterASnapshotThatDidNotHelp() {
    start(CHAIN);
    log.chainChanged(step, chain(2, segment("s2", 3, "c", "a", "b", "c")));
    log.endOfStep(step);
    assertThat(nodesWithSnapshots).as("no copy has record 1 any more").containsExactly("a");
    at(2_999);
    assertThat(nodesWithSnapshots).hasSize(1);
    at(3_000);
    assertThat(nodesWithSnapshots).containsExactly("a", "c");
  }

  /** The disks of a and c were replaced. They answer at once that they have no copy. */
  @Test
  void nodeWaitsAfterAllCopiesHaveAnsweredThatTheyLackARecord() {
    start(chain(2, CHAIN.segments().get(0), segment("s2", 3, "c", "b", "c")));
    answerRead();
    answerRead();
    assertThat(step.take(SegmentMessage::hasReadRecords)).isEmpty();
    at(119);
    assertThat(step.take(SegmentMessage::hasReadRecords)).isEmpty();
    at(120);
    assertThat(step.take(SegmentMessage::hasReadRecords))
        .singleElement()
        .extracting(RecordingStep.Sent::to)
        .isEqualTo("a");
  }

  @Test
  void recordsThatAreOnTheirWayAreNotRequestedAgain() {
    start(chain(2, CHAIN.segments().get(0), segment("s2", 3, "c", "b", "c")));
    RecordingStep.Sent request = requestsForRecords().get(0);
    for (long time = 200; time <= 10_000; time += 200) {
      at(time);
      answerRead(request, Records.newBuilder().setDelayed(true));
    }
    assertThat(requestsForRecords()).isEmpty();
    assertThat(nodesWithSnapshots).isEmpty();
    answerRead(request, Records.newBuilder().addAllRecords(records("x", "y")));
    assertThat(delivered).hasSize(2);
  }

  @Test
  void recordsAreRequestedAgainIfTheAnswerToAnEmptyQuestionArrivesFirst() {
    start(chain(2, CHAIN.segments().get(0), segment("s2", 3, "c", "b", "c")));
    assertThat(requestsForRecords()).hasSize(1);
    at(60);
    answerRead();
    assertThat(requestsForRecords()).hasSize(1);
  }

  @Test
  void nodeDoesNotAskItselfForASnapshot() {
    start(chain(1, segment("s1", 1, "a", "a", "b", "c")));
    receive("a", store("s1", 1, 4, "x", "y", "z"));
    SegmentMessage read = step.take(SegmentMessage::hasReadRecords).get(0).message();
    Records deleted = Records.newBuilder().setFirst(1).setInSnapshots(true).build();
    log.onMessage(step, "b", 2, read.toBuilder().setRecords(deleted).build());
    assertThat(nodesWithSnapshots).singleElement().isNotEqualTo("b");
  }
}
