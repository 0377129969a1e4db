package io.raftlessons.replication;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.message;
import static io.raftlessons.replication.ReplicationFixture.entry;
import static io.raftlessons.replication.ReplicationFixture.group;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.replication.Proposal.Accepted;
import io.raftlessons.replication.Proposal.Reason;
import io.raftlessons.replication.Proposal.Refused;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests log time while wall clocks jump. */
class LogClockTest {
  private static final long START = 1_700_000_000_000L;
  private static final long SECOND = 1_000;
  private static final long HOUR = 3_600 * SECOND;
  private static final long MONTH = 30 * 24 * HOUR;
  private static final long TWO_YEARS = 730 * 24 * HOUR;

  /**
   * Returns a server that has just restarted together with its whole group. Its last entry has this
   * time.
   */
  private static ReplicationFixture restarted(int servers, long lastTime) {
    Entry last = entry(1, 1).toBuilder().setTime(lastTime).build();
    return group(servers).stored(List.of(last)).start();
  }

  private static ReplicationFixture leader(long wallClock) {
    ReplicationFixture f = restarted(3, START);
    f.clockMillis = wallClock;
    return f.leadSettled();
  }

  /**
   * Advances the time, with a heartbeat each second, and proposes a command. All servers have the
   * same wall clock.
   *
   * @return the log time of the command
   */
  private static long timeAfter(ReplicationFixture f, long millis) {
    for (long passed = 0; passed < millis; passed += SECOND) {
      clockOf(f, "s2", f.clockMillis);
      f.pass(SECOND);
      f.step(step -> f.replication.onTime(step));
    }
    return timeOfNext(f, Entry.Type.COMMAND);
  }

  private static long timeOfNext(ReplicationFixture f, Entry.Type type) {
    f.step(
        step ->
            assertThat(f.replication.propose(step, type, ByteString.EMPTY))
                .isInstanceOf(Accepted.class));
    return f.log.get(f.log.lastIndex()).getTime();
  }

  @Test
  void logTimeIsTheWallClockWhileAllClocksKeepTime() {
    ReplicationFixture f = leader(START);
    assertThat(timeAfter(f, HOUR)).isEqualTo(START + HOUR);
  }

  /** The wall clocks run one percent fast, and the monotonic clock does not. */
  @Test
  void logTimeFollowsWallClocksThatDrift() {
    ReplicationFixture f = leader(START);
    for (int i = 0; i < 100; i++) {
      timeAfter(f, SECOND);
      f.clockMillis += SECOND / 100;
    }
    assertThat(timeAfter(f, SECOND)).isEqualTo(START + 102 * SECOND);
  }

  @Test
  void wallClocksThatAreAheadForAMomentDoNotMoveLogTime() {
    ReplicationFixture f = leader(START);
    timeAfter(f, HOUR);
    f.clockMillis += TWO_YEARS;
    assertThat(timeAfter(f, SECOND)).isEqualTo(START + HOUR + SECOND + SECOND / 8);
    f.clockMillis -= TWO_YEARS;
    assertThat(timeAfter(f, SECOND)).isEqualTo(START + HOUR + 2 * SECOND);
  }

  @Test
  void wallClocksThatAreAheadForAnHourMoveLogTimeByAnEighthOfIt() {
    ReplicationFixture f = leader(START);
    f.clockMillis += TWO_YEARS;
    assertThat(timeAfter(f, HOUR)).isEqualTo(START + HOUR + HOUR / 8);
    f.clockMillis -= TWO_YEARS;
    assertThat(timeAfter(f, HOUR / 4)).isEqualTo(START + HOUR + HOUR / 4);
  }

  /**
   * A stored log may contain times in the future, if a wrong wall clock has stamped its entries.
   * Log time must still advance, or nothing would expire.
   */
  @Test
  void logTimeThatIsFarAheadRunsAtHalfSpeed() {
    ReplicationFixture f = restarted(3, START + TWO_YEARS);
    f.clockMillis = START;
    f.leadSettled();
    assertThat(timeAfter(f, HOUR)).isEqualTo(START + TWO_YEARS + HOUR / 2);
  }

  @Test
  void wallClocksThatJumpBackSlowLogTimeDownUntilBothAgree() {
    ReplicationFixture f = leader(START);
    f.clockMillis -= HOUR;
    assertThat(timeAfter(f, HOUR)).isEqualTo(START + HOUR / 2);
    assertThat(timeAfter(f, HOUR)).isEqualTo(START + HOUR);
    assertThat(timeAfter(f, HOUR)).isEqualTo(START + 2 * HOUR);
  }

  @Test
  void newLeaderGoesOnFromTheLogTimeOfTheLastOne() {
    ReplicationFixture f = restarted(3, START);
    f.clockMillis = START + TWO_YEARS;
    f.receive(heartbeat(7, START + HOUR));
    f.now += 8 * SECOND * MS;
    f.lead();
    assertThat(f.log.get(2).getTime()).isEqualTo(START + HOUR + 8 * SECOND);
  }

  @Test
  void ownClockDoesNotChangeTheSpeedOfLogTimeWhileThereIsNoLeader() {
    for (long error : List.of(MONTH, -MONTH)) {
      ReplicationFixture f = restarted(3, START);
      f.clockMillis = START + error;
      f.receive(heartbeat(7, START));
      f.pass(HOUR);
      f.receive(heartbeat(8, 0));
      assertThat(f.timeInReply()).isEqualTo(START + HOUR);
    }
  }

  @Test
  void leaderTellsItsFollowersLogTime() {
    ReplicationFixture f = leader(START);
    f.heartbeat();
    assertThat(f.onlySentTo("s2").getTime()).isEqualTo(START + 50);
  }

  @Test
  void groupThatWasDownForAMonthGoesOnWithRealTime() {
    ReplicationFixture f = restarted(3, START);
    f.clockMillis = START + MONTH;
    f.lead();
    assertThat(f.onlySentTo("s2").getTime()).as("the leader does not know log time").isZero();
    assertThat(f.propose("early")).isInstanceOf(Refused.class);
    assertThat(((Refused) f.propose("early")).reason()).isEqualTo(Reason.BUSY);
    clockOf(f, "s2", START + MONTH + 5);
    assertThat(timeAfter(f, 0)).isEqualTo(START + MONTH);
  }

  @Test
  void oneWrongClockDoesNotMoveLogTimeAfterARestartOfAllServers() {
    for (long error : List.of(SECOND, 540 * SECOND, TWO_YEARS)) {
      ReplicationFixture f = restarted(3, START);
      f.clockMillis = START + SECOND + error;
      f.lead();
      assertThat(f.log.get(2).getTime()).isEqualTo(START);
      assertThat(f.replication.quorumTimeAhead()).isEmpty();
      clockOf(f, "s2", START + SECOND);
      clockOf(f, "s3", START + SECOND);
      assertThat(timeAfter(f, 0)).isEqualTo(START + SECOND);
    }
  }

  @Test
  void quorumTimeStartsFromTheClocksIfTheLogIsAheadOfThem() {
    ReplicationFixture f = restarted(3, START + HOUR);
    f.clockMillis = START;
    f.lead();
    clockOf(f, "s2", START);
    assertThat(lag(f)).isEqualTo(-HOUR);
  }

  /**
   * Two of five clocks are two years ahead. Log time follows the third latest clock, because a
   * quorum has reached it.
   */
  @Test
  void logTimeIsWhatTheClocksOfAQuorumHaveReached() {
    ReplicationFixture f = restarted(5, START);
    f.clockMillis = START + TWO_YEARS;
    f.lead();
    clockOf(f, "s2", 1);
    clockOf(f, "s3", START + TWO_YEARS);
    clockOf(f, "s4", START);
    clockOf(f, "s5", START);
    assertThat(timeAfter(f, 0))
        .as("only two clocks are ahead, which is no quorum")
        .isEqualTo(START);
  }

  @Test
  void singleServerBelievesItsOwnClockAfterARestart() {
    ReplicationFixture f = restarted(1, START);
    f.clockMillis = START + MONTH;
    f.lead();
    assertThat(f.log.get(2).getTime()).isEqualTo(START + MONTH);
  }

  @Test
  void followerTellsItsClockIfTheLeaderDoesNotKnowLogTime() {
    ReplicationFixture f = restarted(3, START);
    f.clockMillis = START + MONTH;
    f.receive(heartbeat(7, 0));
    assertThat(f.timeInReply()).isEqualTo(START + MONTH);
    f.receive(heartbeat(7, START));
    assertThat(f.timeInReply())
        .as("the follower still sends its wall clock")
        .isEqualTo(START + MONTH);
    f.receive(heartbeat(8, 0));
    assertThat(f.timeInReply())
        .as("the follower sends the log time of the last leader")
        .isEqualTo(START);
  }

  /**
   * The restored state has the time of the first part. If later parts had later times, log time
   * would go back after the restore.
   */
  @Test
  void partsOfARestoreHaveTheSameTime() {
    ReplicationFixture f = leader(START);
    assertThat(timeAfter(f, SECOND)).isEqualTo(START + SECOND);
    long first = timeOfNext(f, Entry.Type.RESTORE);
    f.pass(SECOND);
    assertThat(timeOfNext(f, Entry.Type.RESTORE)).isEqualTo(first);
    assertThat(timeOfNext(f, Entry.Type.COMMAND)).isEqualTo(first + SECOND);
  }

  @Test
  void wrongClockOfALeaderHasNoEffectOnceAQuorumHasAnswered() {
    ReplicationFixture f = leader(START);
    f.clockMillis += TWO_YEARS;
    for (long passed = SECOND; passed <= 3 * HOUR; passed += SECOND) {
      f.pass(SECOND);
      clockOf(f, "s2", START + passed);
      clockOf(f, "s3", START + passed);
    }
    assertThat(timeOfNext(f, Entry.Type.COMMAND)).isEqualTo(START + 3 * HOUR);
  }

  @Test
  void newGroupBeginsWithTheTimeOfAQuorum() {
    ReplicationFixture f = group(3).start();
    f.clockMillis = START + TWO_YEARS;
    f.lead();
    assertThat(f.log.get(1).getTime()).isZero();
    clockOf(f, "s2", START);
    assertThat(timeAfter(f, 0)).isEqualTo(START);
  }

  @Test
  void leaderWaitsForTheThirdClockIfTheFirstTwoDisagree() {
    for (long error : List.of(HOUR, -HOUR)) {
      for (int wrong = 1; wrong <= 3; wrong++) {
        for (ReplicationFixture f : List.of(group(3).start(), restarted(3, START - MONTH))) {
          f.clockMillis = START + (wrong == 1 ? error : 0);
          f.lead();
          clockOf(f, "s2", START + (wrong == 2 ? error : 0));
          assertThat(f.replication.logTimeAhead().isPresent()).isEqualTo(wrong == 3);
          clockOf(f, "s3", START + (wrong == 3 ? error : 0));
          assertThat(timeAfter(f, 0)).isEqualTo(START);
        }
      }
    }
  }

  /** Returns the leader of a new group that has waited in vain for s3. The clock of s2 is wrong. */
  private static ReplicationFixture withoutThirdClock(long error) {
    ReplicationFixture f = group(3).start();
    f.clockMillis = START - 3 * SECOND;
    f.lead();
    f.pass(3 * SECOND);
    clockOf(f, "s2", START + error);
    assertThat(f.replication.logTimeAhead()).isPresent();
    return f;
  }

  @Test
  void fastClockDoesNotSetLogTimeIfTheThirdServerIsAbsent() {
    assertThat(timeAfter(withoutThirdClock(HOUR), 0)).isEqualTo(START);
  }

  @Test
  void lateThirdClockCorrectsLogTimeBeforeTheFirstCommand() {
    ReplicationFixture f = withoutThirdClock(-HOUR);
    clockOf(f, "s3", START);
    assertThat(timeAfter(f, 0)).isEqualTo(START);
  }

  /** A jump would end the session that the first command may have opened. */
  @Test
  void lateThirdClockMovesOnlyQuorumTimeAfterTheFirstCommand() {
    ReplicationFixture f = withoutThirdClock(-HOUR);
    long first = timeAfter(f, 0);
    clockOf(f, "s3", START);
    assertThat(timeAfter(f, 0)).isEqualTo(first);
    assertThat(lag(f)).isEqualTo(HOUR);
  }

  @Test
  void slowClockDoesNotSlowLogTimeDownWhileTheThirdServerIsAbsent() {
    ReplicationFixture f = restarted(3, START);
    f.clockMillis = START;
    f.lead();
    clockOf(f, "s2", START);
    clockOf(f, "s2", START - MONTH);
    f.pass(HOUR);
    assertThat(timeAfter(f, 0)).isEqualTo(START + HOUR);
  }

  @Test
  void newGroupTakesCommandsAtOnce() {
    ReplicationFixture f = group(3).start();
    f.clockMillis = START;
    f.lead();
    assertThat(timeAfter(f, 0)).isEqualTo(START);
  }

  @Test
  void quorumTimeFollowsJumpsOfAQuorumAtOnce() {
    for (long jump : List.of(MONTH, -MONTH)) {
      ReplicationFixture f = leader(START);
      f.clockMillis += jump;
      clockOf(f, "s2", START + jump);
      assertThat(lag(f)).isEqualTo(jump);
    }
  }

  @Test
  void wrongClockOfTheLeaderDoesNotMoveQuorumTime() {
    for (long jump : List.of(MONTH, -MONTH)) {
      ReplicationFixture f = leader(START);
      f.clockMillis += jump;
      f.pass(SECOND);
      clockOf(f, "s2", START + SECOND);
      timeOfNext(f, Entry.Type.COMMAND);
      assertThat(lag(f)).isBetween(0L, SECOND);
    }
  }

  @Test
  void wrongClockOfTheOnlyFollowerThatAnswersDoesNotMoveQuorumTime() {
    for (long jump : List.of(MONTH, -MONTH)) {
      ReplicationFixture f = restarted(3, START);
      f.clockMillis = START;
      f.lead();
      clockOf(f, "s2", START);
      clockOf(f, "s2", START + jump);
      assertThat(lag(f)).isZero();
    }
  }

  @Test
  void followerLearnsQuorumTimeFromItsLeader() {
    ReplicationFixture f = restarted(3, START);
    Envelope.Builder heartbeat = heartbeat(2, START).toBuilder();
    f.receive(
        heartbeat
            .setAppendEntries(heartbeat.getAppendEntries().toBuilder().setTimeLag(HOUR))
            .build());
    assertThat(lag(f)).isEqualTo(HOUR);
  }

  private static long lag(ReplicationFixture f) {
    return f.replication.quorumTimeAhead().orElseThrow()
        - f.replication.logTimeAhead().orElseThrow();
  }

  private static Envelope heartbeat(long term, long time) {
    AppendEntries request =
        AppendEntries.newBuilder().setPrevLogIndex(1).setPrevLogTerm(1).setTime(time).build();
    return message("s2", term, Envelope.newBuilder().setAppendEntries(request));
  }

  /** Lets a follower answer with the time of its wall clock. */
  private static void clockOf(ReplicationFixture f, String follower, long time) {
    AppendEntriesReply reply = AppendEntriesReply.newBuilder().setTime(time).build();
    f.receive(
        message(
            follower, f.core.currentTerm(), Envelope.newBuilder().setAppendEntriesReply(reply)));
  }
}
