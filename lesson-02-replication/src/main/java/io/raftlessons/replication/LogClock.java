package io.raftlessons.replication;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Entry;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * Log time, by which sessions and idempotency keys expire. Leaders write it into their entries, and
 * it never goes back.
 *
 * <p>A wall clock may be wrong by years, and it may jump. So a leader compares its clock with those
 * of its followers. It uses the latest time that the clocks of a quorum have reached. A minority of
 * wrong clocks cannot move that time ahead, nor hold it back if a quorum of right clocks answers.
 * If the clocks of a quorum jump, log time follows slowly. While it is behind them, it runs an
 * eighth faster than the monotonic clock. While it is ahead of them, it runs at half speed.
 *
 * <p>Every message of a leader contains its log time, and the next leader continues from there.
 * After a restart of all servers, no server knows log time. Then the leader sets it once to the
 * time on which the clocks of a quorum agree. This can be a large jump, because the group may have
 * been stopped for a month. The leader takes no commands until a quorum has answered.
 *
 * <p>If the first clocks disagree, the leader cannot tell which are right, and waits for further
 * voters. After {@link #TIMEOUTS_TO_AGREE} election timeouts it starts from the earlier time,
 * because a quorum must be enough to take commands. A new group corrects this guess in one jump
 * until its first command. A later jump would end sessions early.
 *
 * <p>This class also tracks quorum time: the time on the clocks of a quorum, with all their jumps.
 * Timers need quorum time, because log time takes days to make up for a night's suspend.
 */
final class LogClock {
  /**
   * How long {@link #time} and {@link #target} are used before they are renewed, in milliseconds.
   * Without renewals, the eighth by which log time may run faster would add up, and log time could
   * jump.
   */
  private static final long RENEWAL = 1_000;

  /** Clock differences up to this many milliseconds count as network jitter. */
  private static final long JITTER = 100;

  /** How many milliseconds a follower's clock may seem behind because its answer was slow. */
  private static final long SLOW_ANSWER = 2_000;

  /** How many election timeouts a leader waits for further voters if the first clocks disagree. */
  private static final int TIMEOUTS_TO_AGREE = 10;

  private final long electionTimeoutNanos;
  private final RaftLog log;
  private final Electorate electorate;
  private final LongSupplier wallClock;

  /** Whether this server knows log time. If so, {@link #time} and {@link #timeAt} are set. */
  private boolean known;

  /** Log time at {@link #timeAt}, in milliseconds. */
  private long time;

  /** When {@link #time} was correct, in nanoseconds of the raft loop's clock. */
  private long timeAt;

  /**
   * How far the wall clock of each server is ahead of this server's raft loop clock, in
   * milliseconds. Contains only servers that have answered in the newest term in which this server
   * was leader.
   */
  private final TreeMap<String, Long> wallClocks = new TreeMap<>();

  /**
   * How far the clock that log time follows is ahead of the raft loop's clock, in milliseconds. Log
   * time follows the clocks of a quorum. Until a quorum has answered, it follows no wall clock.
   */
  private long target;

  /**
   * {@link #time} minus {@link #timeAt} in milliseconds; empty while log time is not known. Other
   * threads may read it.
   */
  private volatile OptionalLong ahead = OptionalLong.empty();

  /**
   * How far quorum time is ahead of the raft loop's clock, in milliseconds; empty while log time is
   * not known. Other threads may read it.
   */
  private volatile OptionalLong quorumAhead = OptionalLong.empty();

  /** Whether the last message of a leader contained log time. */
  private boolean leaderKnows;

  /** Whether the log had no entry with a time when this server started. */
  private final boolean newGroup;

  /** Whether the last entry that this leader has appended is a part of a restore (lesson 4). */
  private boolean lastIsPart;

  /** When this leader stops waiting for further clocks, in nanoseconds of the raft loop's clock. */
  private long waitsUntil;

  /** Whether this server has guessed the log time of a new group, and no command has used it. */
  private boolean isUnusedGuess;

  LogClock(RaftConfig config, RaftLog log, Electorate electorate, LongSupplier wallClockMillis) {
    electionTimeoutNanos = config.electionTimeoutNanos();
    this.log = log;
    this.electorate = electorate;
    wallClock = wallClockMillis;
    newGroup = log.lastTime() == 0;
  }

  /** Starts a term in which this server is the leader. */
  void newTerm(Step step) {
    wallClocks.clear();
    lastIsPart = false;
    waitsUntil = step.now() + TIMEOUTS_TO_AGREE * electionTimeoutNanos;
    if (wallClock instanceof SharedWallClock) {
      long own = wallClock.getAsLong() - step.now() / 1_000_000;
      electorate.members().forEach(member -> wallClocks.put(member, own));
    }
    if (known) {
      renewTarget(step);
      set(step, Math.max(log.lastTime(), read(step)));
    } else {
      adoptQuorumClock(step);
    }
  }

  /**
   * Returns whether the core may append a command. In a new group it may do so before it knows log
   * time, so that a test of the paper's rules needs no clocks. The commands of clients wait in a
   * new group too; see {@link ProposalCalls}.
   */
  boolean isReady() {
    return known || newGroup;
  }

  /** Returns log time in milliseconds; 0 if this server does not know it. */
  long read(Step step) {
    if (!known) {
      return 0;
    }
    long passed = (step.now() - timeAt) / 1_000_000;
    boolean renews = passed >= RENEWAL;
    if (renews) {
      renewTarget(step);
    }
    long slowest = time + passed / 2;
    long fastest = time + passed + passed / 8;
    long clock = target + step.now() / 1_000_000;
    long now = Math.max(slowest, Math.min(clock, fastest));
    if (renews) {
      set(step, now);
    }
    return now;
  }

  /**
   * Adopts the log time in a leader's message.
   *
   * @param logTime 0 if the leader does not know log time
   * @param lag the leader's {@link #lag}
   */
  void heard(Step step, long logTime, long lag) {
    leaderKnows = logTime > 0;
    if (leaderKnows) {
      isUnusedGuess = false;
      quorumAhead = OptionalLong.of(logTime + lag - step.now() / 1_000_000);
      set(step, logTime);
      target = ahead.orElseThrow();
    }
  }

  /**
   * Returns the time that a follower sends in an answer to its leader. Normally this is its wall
   * clock. If the follower knows log time and the leader does not, it is log time.
   */
  long answer(Step step) {
    return known && !leaderKnows ? read(step) : wallClock.getAsLong();
  }

  /** Notes the time in a follower's answer. */
  void answered(Step step, String follower, long clock) {
    long ahead = clock - step.now() / 1_000_000;
    Long previous = wallClocks.put(follower, ahead);
    if (!known || (isUnusedGuess && isDecided(step))) {
      adoptQuorumClock(step);
    } else if (previous == null) {
      renewTarget(step);
    } else if (Math.abs(ahead - previous) > JITTER) {
      renewQuorumTime(step);
    }
  }

  private void renewTarget(Step step) {
    OptionalLong clock = quorumClock(step);
    target = clock.isPresent() ? clock.getAsLong() - step.now() / 1_000_000 : ahead.orElseThrow();
    if (clock.isPresent() && !isDecided(step)) {
      // The earlier clock may be the wrong one, so it must not slow log time down.
      target = Math.max(target, Math.min(ahead.orElseThrow(), notPassed()));
    }
    renewQuorumTime(step);
  }

  /**
   * Moves quorum time forward if the clocks of a quorum are ahead of it, and back if the clocks of
   * a quorum are behind it. Otherwise quorum time runs on with the monotonic clock.
   */
  private void renewQuorumTime(Step step) {
    OptionalLong reached = quorumClock(step);
    if (reached.isEmpty()) {
      return;
    }
    long now = step.now() / 1_000_000;
    long earliest = reached.getAsLong() - now;
    long notPassed = notPassed();
    long own = wallClock.getAsLong() - now;
    long latest = own - notPassed <= SLOW_ANSWER ? Math.max(own, notPassed) : notPassed;
    quorumAhead = OptionalLong.of(Math.max(earliest, Math.min(quorumAhead.orElseThrow(), latest)));
  }

  /** Returns how many milliseconds log time is behind quorum time; 0 if it is close or unknown. */
  long lag(Step step) {
    long logTime = read(step);
    long lag = known ? quorumAhead.orElseThrow() + step.now() / 1_000_000 - logTime : 0;
    return Math.abs(lag) > JITTER ? lag : 0;
  }

  private void adoptQuorumClock(Step step) {
    OptionalLong clock = quorumClock(step);
    boolean isGuess = !isDecided(step);
    if (clock.isEmpty() || (isGuess && step.now() < waitsUntil)) {
      return;
    }
    if (isGuess) {
      LoggerFactory.getLogger(LogClock.class)
          .warn(
              "the wall clocks of {} differ by at least {} ms, and no other voter answers. Log time"
                  + " starts from the earlier time, which may be wrong. Correct the clocks",
              wallClocks.keySet(),
              notPassed() + step.now() / 1_000_000 - clock.getAsLong());
    }
    isUnusedGuess = isGuess && log.lastTime() == 0;
    set(step, Math.max(clock.getAsLong(), Math.max(log.lastTime(), read(step))));
    renewTarget(step);
  }

  /** Returns whether no further answer can move {@link #quorumClock} by more than a slow answer. */
  private boolean isDecided(Step step) {
    OptionalLong clock = quorumClock(step);
    return clock.isPresent()
        && (notPassed() + step.now() / 1_000_000 - clock.getAsLong() <= SLOW_ANSWER
            || electorate.members().stream()
                .filter(electorate::votes)
                .allMatch(wallClocks::containsKey));
  }

  /**
   * Returns the lowest value in {@link #wallClocks} that the clocks of a quorum have not passed. A
   * quorum must have answered.
   */
  private long notPassed() {
    return wallClocks.values().stream()
        .filter(
            limit ->
                electorate.isQuorum(id -> wallClocks.getOrDefault(id, Long.MAX_VALUE) <= limit))
        .min(Long::compare)
        .orElseThrow();
  }

  /**
   * Returns the latest time that the clocks of a quorum have reached; empty if no quorum has
   * answered.
   */
  private OptionalLong quorumClock(Step step) {
    long now = step.now() / 1_000_000;
    wallClocks.put(step.self(), wallClock.getAsLong() - now);
    return wallClocks.values().stream()
        .filter(ahead -> electorate.isQuorum(id -> reached(id, ahead)))
        .mapToLong(ahead -> ahead + now)
        .max();
  }

  private boolean reached(String server, long ahead) {
    Long clock = wallClocks.get(server);
    return clock != null && clock >= ahead;
  }

  private void set(Step step, long logTime) {
    known = true;
    time = logTime;
    timeAt = step.now();
    if (quorumAhead.isEmpty()) {
      quorumAhead = OptionalLong.of(time - timeAt / 1_000_000);
    }
    ahead = OptionalLong.of(time - timeAt / 1_000_000);
  }

  OptionalLong quorumAhead() {
    return quorumAhead;
  }

  OptionalLong ahead() {
    return ahead;
  }

  /**
   * Returns the time for the next log entry. All parts of one restore (lesson 4) get the same time.
   * Together they become one snapshot. A server creates this snapshot when it gets the first part,
   * and its meta must already contain the time of the last part.
   */
  long next(Step step, Entry.Type type) {
    boolean isFurtherPart = type == Entry.Type.RESTORE && lastIsPart;
    lastIsPart = type == Entry.Type.RESTORE;
    if (isFurtherPart) {
      return log.lastTime();
    }
    isUnusedGuess &= type != Entry.Type.COMMAND && type != Entry.Type.RESTORE;
    boolean cannotWait = !known && type == Entry.Type.COMMAND;
    return Math.max(
        log.lastTime(), cannotWait ? quorumClock(step).orElse(wallClock.getAsLong()) : read(step));
  }
}
