package io.raftlessons.election;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.T;
import static io.raftlessons.core.CoreFixture.hardState;
import static io.raftlessons.core.CoreFixture.preVoteGranted;
import static io.raftlessons.core.CoreFixture.servers;
import static io.raftlessons.core.CoreFixture.vote;
import static io.raftlessons.course.Expectations.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.ChangingElectorate;
import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Effects;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.HardState;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Server s1 with an election and heartbeats. The test controls its time, its network and its disk:
 * a state is durable only after {@link #persist}.
 */
final class ElectionFixture {
  /** The election under test. */
  static final Election.Factory FACTORY = ElectionParts.ELECTION;

  /** The settings of a test. Settings that a test does not change have the defaults of lesson 1. */
  static final class Setup {
    private final int servers;
    private final ChangingElectorate electorate;
    private boolean preVote = true;
    private boolean checkQuorum = true;
    private HardState stored = HardState.getDefaultInstance();
    private LogView log = LogView.EMPTY;
    private Gate gate = Gate.OPEN;
    private long seed = 1;

    private Setup(int servers) {
      this.servers = servers;
      electorate = new ChangingElectorate(servers(servers));
    }

    /** Adds a member that does not vote. */
    Setup nonvoter(String id) {
      electorate.nonvoter(id);
      return this;
    }

    Setup preVote(boolean on) {
      preVote = on;
      return this;
    }

    Setup checkQuorum(boolean on) {
      checkQuorum = on;
      return this;
    }

    Setup stored(long term, String votedFor) {
      stored = hardState(term, votedFor);
      return this;
    }

    Setup log(long lastTerm, long lastIndex) {
      return log(new Log(lastTerm, lastIndex));
    }

    Setup log(LogView log) {
      this.log = log;
      return this;
    }

    Setup gate(Gate gate) {
      this.gate = gate;
      return this;
    }

    Setup seed(long seed) {
      this.seed = seed;
      return this;
    }

    ElectionFixture start() {
      return new ElectionFixture(this);
    }
  }

  private record Log(long lastTerm, long lastIndex) implements LogView {}

  final RaftCore core;
  final ChangingElectorate electorate;
  long now = 10_000 * MS;
  Effects effects;
  private final Election election;
  private final List<String> peers;
  private HardState disk;

  static Setup group(int servers) {
    return new Setup(servers);
  }

  static ElectionFixture started(int servers) {
    return group(servers).start();
  }

  private ElectionFixture(Setup setup) {
    RaftConfig config =
        RaftConfig.builder("s1").preVote(setup.preVote).checkQuorum(setup.checkQuorum).build();
    electorate = setup.electorate;
    peers = servers(setup.servers).subList(1, setup.servers);
    election =
        FACTORY.create(config, setup.log, electorate, setup.gate, new SplittableRandom(setup.seed));
    disk = setup.stored;
    core =
        new RaftCore(
            config, setup.stored, List.of(election, new Heartbeats(config, electorate)), now);
    effects = core.onTime(now);
  }

  Effects receive(Envelope message) {
    return keep(core.onMessage(now, message));
  }

  /** Advances the clock and calls the core once, at the end. */
  Effects after(long nanos) {
    now += nanos;
    return keep(core.onTime(now));
  }

  /**
   * Advances the clock without calling the core. The core notices the new time with its next input.
   */
  ElectionFixture pass(long nanos) {
    now += nanos;
    return this;
  }

  /** Fails if something has moved the election timer. */
  void assertTimerExpiresAt(long deadline, String cause) {
    assertThat(effects.wakeAt())
        .withFailMessage(
            "%s moved the election timer by %s ms", cause, (effects.wakeAt() - deadline) / MS)
        .isEqualTo(deadline);
  }

  /** Fails if the election timer does not run for a whole random timeout from now on. */
  void assertTimerRestarted(String cause) {
    assertThat(effects.wakeAt() - now)
        .withFailMessage(
            "after %s, the election timer expires in %s ms, which is not from %s to %s ms",
            cause, (effects.wakeAt() - now) / MS, T / MS, 2 * T / MS)
        .isBetween(T, 2 * T - 1);
  }

  /**
   * Advances the clock by the minimum election timeout, so that no leader counts as heard recently.
   */
  ElectionFixture passMinimumTimeout() {
    return pass(T);
  }

  /** Advances the clock to the core's next wake time and calls the core. */
  Effects wakeUp() {
    return after(effects.wakeAt() - now);
  }

  /** Advances the clock and calls the core at each of its wake times. */
  void run(long nanos) {
    long end = now + nanos;
    while (effects.wakeAt() <= end) {
      wakeUp();
    }
    after(end - now);
  }

  /** Reports to the election that the newest hard state is on disk. */
  Effects persist() {
    return persisted(disk);
  }

  Effects persisted(HardState state) {
    return keep(core.step(now, step -> election.persisted(step, state)));
  }

  Effects campaign(boolean transfer) {
    return keep(core.step(now, step -> election.campaign(step, transfer)));
  }

  /** Lets the election timeout expire. If that starts a pre-vote, all peers grant it. */
  Effects becomeCandidate() {
    wakeUp();
    for (Envelope request : sent(BodyCase.PRE_VOTE)) {
      if (core.role() == Role.FOLLOWER) {
        receive(preVoteGranted(request.getTo(), request));
      }
    }
    HarmlessFailure.throwIfSetUpFailed(
        core.role() == Role.FOLLOWER,
        "The election timer has expired, and all pre-votes are granted. The server must become a candidate.");
    expect(
        "The timer of s1 expired, and it got all pre-votes.",
        "Its role",
        core.role(),
        Role.CANDIDATE);
    return effects;
  }

  ElectionFixture becomeLeader() {
    becomeCandidate();
    persist();
    for (String peer : peers) {
      if (core.role() == Role.CANDIDATE) {
        receive(vote(peer, core.currentTerm(), true));
      }
    }
    HarmlessFailure.throwIfSetUpFailed(
        core.role() != Role.LEADER,
        "s1 campaigned and got all votes. It is " + core.role() + ", but should be LEADER.");
    return this;
  }

  /** Returns how many nanoseconds remain until the election acts by itself. */
  long timer() {
    long[] wakeAt = new long[1];
    core.step(now, step -> wakeAt[0] = election.wakeAt(step));
    return wakeAt[0] - now;
  }

  List<Envelope> sent(BodyCase kind) {
    return CoreFixture.sent(effects, kind);
  }

  /**
   * Returns whether the last step granted a vote. Fails unless it answered exactly one vote
   * request.
   */
  boolean granted() {
    List<Envelope> replies = sent(BodyCase.REQUEST_VOTE_REPLY);
    expect("s1 got a RequestVote.", "The number of its replies", replies.size(), 1);
    return replies.get(0).getRequestVoteReply().getGranted();
  }

  /** Returns whether the last step granted a pre-vote. Fails unless it answered exactly one. */
  boolean grantedPreVote() {
    List<Envelope> replies = sent(BodyCase.PRE_VOTE_REPLY);
    expect("s1 got a PreVote.", "The number of its replies", replies.size(), 1);
    return replies.get(0).getPreVoteReply().getGranted();
  }

  private Effects keep(Effects next) {
    for (SaveHardState save : next.of(SaveHardState.class)) {
      disk = save.state();
    }
    effects = next;
    return next;
  }
}
