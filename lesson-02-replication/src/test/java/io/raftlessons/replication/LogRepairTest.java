package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.message;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.replication.ReplicationFixture.appendEntries;
import static io.raftlessons.replication.ReplicationFixture.group;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effects;
import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a leader makes a follower's log equal to its own (§5.3), with two real servers: s1
 * leads and s2 follows.
 */
class LogRepairTest {
  /** The log of the leader of term 8 in Figure 7. */
  private static final long[] LEADER = {1, 1, 1, 4, 4, 5, 5, 6, 6, 6};

  private ReplicationFixture leader = group(3).start();
  private ReplicationFixture follower = group(3).start();
  private int rejections;
  private int messages;

  private void start(long[] leaderLog, long leaderTerm, long[] followerLog, int maxAppendBytes) {
    ReplicationConfig bounds =
        new ReplicationConfig(maxAppendBytes, 4, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20);
    leader = group(3).term(leaderTerm).log(leaderLog).bounds(bounds).start().lead();
    leader.persist();
    follower = group(3).id("s2").term(leaderTerm).log(followerLog).bounds(bounds).start();
  }

  /** Delivers messages between the two servers until none is left. */
  private void exchange(Effects first) {
    List<Envelope> wire = new ArrayList<>(toFollower(first));
    while (!wire.isEmpty()) {
      assertThat(++messages)
          .withFailMessage(
              "The leader sent 500 messages to repair one follower, and has not finished.\n"
                  + "Each rejection should bring it closer to the last common entry.")
          .isLessThan(500);
      Effects answer = follower.receive(wire.remove(0));
      List<Envelope> replies = CoreFixture.sent(answer, BodyCase.APPEND_ENTRIES_REPLY);
      follower.persist();
      for (Envelope reply : replies) {
        rejections += reply.getAppendEntriesReply().getSuccess() ? 0 : 1;
        wire.addAll(toFollower(leader.receive(reply)));
      }
    }
  }

  private static List<Envelope> toFollower(Effects effects) {
    return CoreFixture.sent(effects, BodyCase.APPEND_ENTRIES).stream()
        .filter(m -> m.getTo().equals("s2"))
        .toList();
  }

  private void sameLogs() {
    expect(
        "The leader has stopped repairing s2.",
        "The log of s2, as terms,",
        follower.terms(),
        leader.terms());
    for (long i = 1; i <= leader.log.lastIndex(); i++) {
      assertThat(follower.log.get(i))
          .withFailMessage(
              "The leader has stopped repairing s2. "
                  + "Entry %s of s2 differs, but should equal the leader's.",
              i)
          .isEqualTo(leader.log.get(i));
    }
    Progress progress = leader.replication.progress("s2");
    expect(
        "The leader has stopped repairing s2.",
        "The state of the Progress of s2",
        progress.state(),
        Progress.State.REPLICATE);
    expect(
        "The leader has stopped repairing s2.",
        "The matchIndex of s2",
        progress.matchIndex(),
        leader.log.lastIndex());
    expect(
        "The leader has stopped repairing s2.",
        "The commitIndex of s1",
        leader.replication.commitIndex(),
        leader.log.lastIndex());
  }

  private static long[] terms(String text) {
    return Arrays.stream(text.split(" ")).mapToLong(Long::parseLong).toArray();
  }

  /**
   * Each rejection costs a round trip. There must not be more of them than the follower's log has
   * terms.
   */
  @ParameterizedTest(name = "({0})")
  @CsvSource({
    "a, 1 1 1 4 4 5 5 6 6",
    "b, 1 1 1 4",
    "c, 1 1 1 4 4 5 5 6 6 6 6",
    "d, 1 1 1 4 4 5 5 6 6 6 7 7",
    "e, 1 1 1 4 4 4 4",
    "f, 1 1 1 2 2 2 3 3 3 3 3",
  })
  void figure7(String name, String log) {
    start(LEADER, 7, terms(log), 1 << 20);
    exchange(leader.heartbeat());
    sameLogs();
    long distinct = Arrays.stream(terms(log)).distinct().count();
    assertThat(rejections).as(name).isLessThanOrEqualTo((int) distinct);
  }

  @Test
  void figure7f_needsTwoRejectionsInsteadOfSeven() {
    start(LEADER, 7, terms("1 1 1 2 2 2 3 3 3 3 3"), 1 << 20);
    exchange(leader.heartbeat());
    sameLogs();
    assertThat(rejections)
        .withFailMessage(
            "The leader repaired log (f) of Figure 7.\n"
                + "It needed %s rejections, but should need at most 2.",
            rejections)
        .isLessThanOrEqualTo(2);
  }

  /** A long conflict within one term costs one round trip, not one per entry. */
  @Test
  void thousandConflictingEntriesOfOneTermCostOneRejection() {
    long[] stale = new long[1000];
    Arrays.fill(stale, 2);
    stale[0] = 1;
    long[] good = new long[1000];
    Arrays.fill(good, 3);
    good[0] = 1;
    start(good, 3, stale, 1 << 20);
    exchange(leader.heartbeat());
    sameLogs();
    assertThat(rejections).isEqualTo(1);
  }

  @Points(3)
  @Exercise({"2.6", "2.1", "2.4"})
  @Rule({"UN-8", "LD-3"})
  @Bugs("B40")
  @Test
  void emptyLogCostsOneRejection() {
    // Logs (f), (e), (a) and (b) of Figure 7, and a log with leftovers of a later term.
    assertRepairSkips("1 1 1 2 2 2 3 3 3 3 3", 9, 3);
    assertRepairSkips("1 1 1 4 4 4 4", 7, 5);
    assertRepairSkips("1 1 1 4 4 5 5 6 6", 9, 9);
    assertRepairSkips("1 1 1 4", 4, 4);
    assertRepairSkips("1 1 1 4 4 5 5 7 7 7", 7, 7);

    start(LEADER, 7, new long[] {}, 1 << 20);
    exchange(leader.heartbeat());
    sameLogs();
    expect(
        "The leader repaired a follower whose log was empty.",
        "The number of rejections",
        rejections,
        1);
  }

  /** Checks the hint in a follower's first refusal, and the prevLogIndex of the next try. */
  private void assertRepairSkips(String followerLog, long hint, long nextTry) {
    start(LEADER, 7, terms(followerLog), 1 << 20);
    follower.receive(toFollower(leader.heartbeat()).get(0));
    AppendEntriesReply refusal = follower.reply();
    HarmlessFailure.throwIfSetUpFailed(
        refusal.getSuccess(), follower.got() + "\nIt accepted the message, but should refuse it.");
    HarmlessFailure.throwIf(
        refusal.getHintIndex() != hint,
        "%s\nIts hint is index %s, but should be %s."
            .formatted(follower.got(), refusal.getHintIndex(), hint));
    leader.rejection("s2", LEADER.length, hint, refusal.getHintTerm());
    long tried = leader.replication.progress("s2").nextIndex() - 1;
    String situation =
        "The leader has the terms %s, and got the hint %s:%s (index:term)."
            .formatted(leader.terms(), hint, refusal.getHintTerm());
    HarmlessFailure.throwIf(
        tried != nextTry,
        "%s\nIts next prevLogIndex is %s, but should be %s.".formatted(situation, tried, nextTry));
  }

  /**
   * Each message carries only one entry. The leader must also offer the first entry that differs.
   */
  @ParameterizedTest
  @ValueSource(strings = {"1 1 1 4", "1 1 1 4 4 4 4", "1 1 1 2 2 2 3 3 3 3 3"})
  void messagesWithOneEntryRepairTheLog(String log) {
    start(LEADER, 7, terms(log), 1);
    exchange(leader.heartbeat());
    sameLogs();
  }

  /** Tests any two logs that Raft can produce, with small and large messages. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void anyLogIsRepaired(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 20; round++) {
      long[] common = grow(new long[] {}, 0, random);
      long[] mine = grow(common, 0, random);
      long[] its = grow(common, 1, random);
      start(mine, 60, its, random.nextBoolean() ? 1 : 60);
      exchange(leader.heartbeat());
      sameLogs();
    }
  }

  /**
   * Extends a log with only odd or only even terms, so that two logs have no new term in common.
   */
  private static long[] grow(long[] log, int parity, SplittableRandom random) {
    long[] longer = Arrays.copyOf(log, log.length + random.nextInt(9));
    for (int i = log.length; i < longer.length; i++) {
      long last = i == 0 ? 2 : longer[i - 1];
      longer[i] = (last % 2 == parity ? last : last + 1) + (random.nextInt(3) == 0 ? 2 : 0);
    }
    return longer;
  }

  /** Rejections that arrive late, twice or out of order must not cause further messages. */
  @Points(3)
  @Exercise({"2.4", "2.1"})
  @Rule("LD-3")
  @Bugs("R06")
  @Test
  void duplicateRejectionCausesNoFurtherMessage() {
    ReplicationFixture f = group(3).term(7).log(LEADER).start().lead();
    f.rejection("s2", 10, 4, 4);
    AppendEntries probe = f.onlySentTo("s2");
    expect(
        "s2 rejected prevLogIndex 10, with the hint 4:4 (index:term).",
        "The prevLogIndex of the next message",
        probe.getPrevLogIndex(),
        4);
    f.rejection("s2", 10, 4, 4);
    f.rejection("s2", 10, 2, 1);
    assertThat(f.sentTo("s2"))
        .withFailMessage(
            "The leader got a rejection again that it has already handled.\n"
                + "It sent another message, but should ignore the rejection.")
        .isEmpty();
    f.success("s2", 4, probe.getEntriesCount());
    HarmlessFailure.throwIfSetUpFailed(
        f.replication.progress("s2").matchIndex() != f.log.lastIndex(),
        "s2 acknowledged all entries, so its matchIndex should be the leader's last index.");
    f.rejection("s2", 4, 0, 0);
    f.rejection("s2", 10, 0, 0);
    assertThat(f.sentTo("s2"))
        .withFailMessage(
            "s2 accepted the repair, and then two old rejections arrived.\n"
                + "s1 sent another message, but should ignore them.")
        .isEmpty();
    expect(
        "s2 accepted the repair, and then two old rejections arrived.",
        "The nextIndex of s2",
        f.replication.progress("s2").nextIndex(),
        12);
  }

  /**
   * A follower in term 6 refuses a message that s1 sent as the leader of term 5. The refusal
   * arrives when s1 leads term 6. An old refusal says nothing about the follower's log, so the
   * leader must not go back to the first entry.
   */
  @Test
  void lateRefusalOfAnOldTermDoesNotResetNextIndex() {
    long[] log = new long[100];
    Arrays.fill(log, 1);
    ReplicationFixture s2 = group(3).id("s2").term(6).log(log).start();
    s2.receive(appendEntries("s1", 5, 100, 1, 0, List.of()));
    AppendEntriesReply late = s2.reply();

    ReplicationFixture f = group(3).term(5).log(log).start().lead();
    assertThat(f.core.currentTerm()).isEqualTo(6);
    f.receive(message("s2", 6, Envelope.newBuilder().setAppendEntriesReply(late)));
    assertThat(f.replication.progress("s2").nextIndex()).isGreaterThanOrEqualTo(100);
  }

  @Test
  void replyOfAnOldTermIsIgnoredAndOneOfALaterTermDeposesTheLeader() {
    ReplicationFixture f = group(3).term(5).log(1).start().lead();
    AppendEntriesReply ok =
        AppendEntriesReply.newBuilder().setSuccess(true).setPrevLogIndex(2).build();
    f.receive(message("s2", 5, Envelope.newBuilder().setAppendEntriesReply(ok)));
    assertThat(f.replication.progress("s2").matchIndex()).isZero();
    f.receive(message("s2", 7, Envelope.newBuilder().setAppendEntriesReply(ok)));
    assertThat(f.core.role()).isEqualTo(Role.FOLLOWER);
    assertThat(f.core.currentTerm()).isEqualTo(7);
    assertThat(f.replication.commitIndex()).isZero();
  }
}
