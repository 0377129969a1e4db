package io.raftlessons.election;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.PreVoteReply;
import io.raftlessons.wire.RequestVoteReply;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The flow of an election. This class keeps the state and calls the rules of the paper, which are
 * its abstract methods. {@link ReferenceElection} implements them.
 *
 * <ul>
 *   <li>{@link #onTime} starts a pre-vote when the timer expires, or lets a leader check its
 *       quorum.
 *   <li>{@link #campaign} starts the election when a quorum has granted the pre-vote.
 *   <li>{@link #onMessage} passes each request and answer to its rule. The rules send the messages.
 *   <li>{@link #persisted} counts this server's own vote when that vote is on disk.
 * </ul>
 *
 * <p>Before a message arrives here, {@link io.raftlessons.core.RaftCore} applies the {@link
 * io.raftlessons.core.TermRule}. The core adopts a higher term, drops a reply of an old term, and
 * passes a request of an old term to {@link #refuse}. The core also records when a leader or a
 * follower was heard, and refuses vote requests for a higher term while a leader is alive.
 */
public abstract class AbstractElection implements Election {
  /** For how many election timeouts a server that gave way does not campaign: three rounds. */
  private static final int HEAD_START_TIMEOUTS = 6;

  protected final RaftConfig config;
  protected final LogView log;
  protected final Electorate electorate;
  protected final RandomGenerator random;

  /** When {@link #resetTimer} was called last. */
  protected long timerStartedAt;

  /** The current random election timeout in nanoseconds. */
  protected long timeout;

  /** The voters that have voted for this server in the current term, including itself. */
  protected final Set<String> votes = new TreeSet<>();

  /** The term that the current pre-vote asks about; 0 if there is none. */
  protected long preVoteTerm;

  /** Number of the latest pre-vote. Replies to earlier ones are ignored. */
  protected long preVoteRound;

  /** The voters that would vote for this server, including itself. */
  protected final Set<String> preVotes = new TreeSet<>();

  private final Gate gate;
  private final SaveTimer saveTimer;
  private boolean started;

  /** Before this time, this server does not campaign by itself; see {@link #gaveWay}. */
  private long standsBackUntil = Long.MIN_VALUE;

  protected AbstractElection(
      RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random) {
    this.config = config;
    this.log = log;
    this.electorate = electorate;
    this.gate = gate;
    this.random = random;
    this.timeout = config.electionTimeoutNanos();
    this.saveTimer = new SaveTimer(config);
  }

  // The timer expires

  @Override
  public void onTime(Step step) {
    if (!started) {
      started = true;
      saveTimer.start(step);
      resetTimer(step);
    } else if (step.now() < wakeAt(step)) {
      return;
    } else if (step.role() == Role.LEADER) {
      resetTimer(step);
      checkQuorum(step);
    } else {
      electionTimedOut(step);
    }
  }

  @Override
  public long wakeAt(Step step) {
    return started
        ? deadline(step) + saveTimer.extraTimeout(step, timerStartedAt, timeout)
        : step.now();
  }

  private void electionTimedOut(Step step) {
    resetTimer(step);
    step.forgetLeader();
    if (step.role() == Role.CANDIDATE && config.preVote()) {
      // Ask for pre-votes again: an isolated candidate must not keep raising its term.
      step.becomeFollower();
    }
    if (!electorate.mayCampaign(step.self()) || gate.campaignRefused(step).isPresent()) {
      return;
    }
    if (step.now() < standsBackUntil) {
      return;
    }
    if (config.preVote()) {
      askForPreVotes(step);
      startElectionWithPreVotes(step);
    } else {
      campaign(step, false);
    }
  }

  /** Starts an election if a quorum would vote for this server. */
  protected final void startElectionWithPreVotes(Step step) {
    if (electorate.isQuorum(preVotes::contains)) {
      campaign(step, false);
    }
  }

  @Override
  public void campaign(Step step, boolean transfer) {
    preVoteTerm = 0;
    votes.clear();
    startElection(step, transfer);
  }

  // A message arrives

  @Override
  public Set<BodyCase> handles() {
    return EnumSet.of(
        BodyCase.PRE_VOTE,
        BodyCase.PRE_VOTE_REPLY,
        BodyCase.REQUEST_VOTE,
        BodyCase.REQUEST_VOTE_REPLY);
  }

  @Override
  public void onMessage(Step step, Envelope message) {
    switch (message.getBodyCase()) {
      case PRE_VOTE -> onPreVote(step, message);
      case PRE_VOTE_REPLY -> onPreVoteReply(step, message);
      case REQUEST_VOTE -> onRequestVote(step, message);
      case REQUEST_VOTE_REPLY -> {
        if (message.getRequestVoteReply().getGranted()) {
          onVote(step, message.getFrom());
        }
      }
      default -> throw new IllegalArgumentException("not mine: " + message.getBodyCase());
    }
  }

  @Override
  public void refuse(Step step, Envelope request) {
    if (request.getBodyCase() == BodyCase.PRE_VOTE) {
      replyPreVote(step, request, step.currentTerm(), false);
    } else if (request.getBodyCase() == BodyCase.REQUEST_VOTE) {
      step.sendAfterSync(request.getFrom(), voteReply(false));
    } else {
      throw new IllegalArgumentException("nothing to refuse: " + request.getBodyCase());
    }
  }

  // The vote is on disk, or the role changes

  @Override
  public void persisted(Step step, HardState state) {
    saveTimer.saved(step, state);
    if (state.getCurrentTerm() == step.currentTerm() && state.getVotedFor().equals(step.self())) {
      onVote(step, step.self());
    }
  }

  @Override
  public void becameFollower(Step step) {
    votes.clear();
    if (step.currentTerm() >= preVoteTerm) {
      // A pre-vote for a later term continues: the candidate stepped down in order to start it.
      preVoteTerm = 0;
    }
  }

  @Override
  public void gaveWay(Step step) {
    standsBackUntil = step.now() + HEAD_START_TIMEOUTS * config.electionTimeoutNanos();
  }

  // The turn ends

  @Override
  public void endOfStep(Step step) {
    saveTimer.stepEnded(step);
  }

  // The rules, which ReferenceElection implements

  /**
   * Returns the time at which the election timer expires. A follower or a candidate then tries to
   * become the leader. A leader uses the timer to check that a majority still answers, and always
   * waits for exactly the minimum timeout.
   *
   * <p>A server must never start an election before it has waited a whole {@link #timeout} for its
   * leader, or for the result of an election.
   *
   * <p>An implementation can use {@link #timerStartedAt}, {@link #timeout}, {@code
   * config.electionTimeoutNanos()} (the minimum timeout), {@code step.leaderHeardAt()} and {@code
   * step.role()}.
   */
  protected abstract long deadline(Step step);

  /**
   * Restarts the election timer. A timeout is at least the minimum timeout, and less than twice as
   * long.
   *
   * <p>Servers must never keep splitting the vote because their timers expire together.
   *
   * <p>An implementation can use {@link #timerStartedAt}, {@link #timeout}, {@link #random}, {@code
   * config.electionTimeoutNanos()} (the minimum timeout) and {@code step.now()}.
   */
  protected abstract void resetTimer(Step step);

  /**
   * Makes this server a candidate that asks for votes with a {@code RequestVote}.
   *
   * <p>Other servers must never learn of an election that this server could forget in a crash. A
   * candidate must never run out of time before its voters could answer, and it sends no request to
   * itself or to a member without a vote.
   *
   * <p>An implementation can use {@code resetTimer(step)}, {@code step.becomeCandidate()}, {@code
   * step.self()}, {@code step.sendNow(to, body)}, {@code step.sendAfterSync(to, body)}, {@code
   * electorate.members()}, {@code electorate.votes(id)}, {@code log.lastIndex()} and {@code
   * log.lastTerm()}. A body begins with {@code Envelope.newBuilder()}, and {@code
   * voteReply(granted)} shows how to build one.
   *
   * @param transfer whether the leader hands over its leadership and has asked for this election.
   *     The voters need to know that: {@code setLeadershipTransfer}
   */
  protected abstract void startElection(Step step, boolean transfer);

  /**
   * Decides whether a candidate gets this server's vote, and answers it. The request is of the
   * current term, because the core has already compared the terms.
   *
   * <p>A server must never help two candidates to win one term, even if it crashes, or elect one
   * that may lack committed entries. It must never give a new vote against a leader that it still
   * hears, unless that leader asked for the election ({@code RequestVote.getLeadershipTransfer()}).
   * A lost answer must not cost a candidate its vote, and a voter must not compete with the
   * candidate that it has just chosen.
   *
   * <p>An implementation can use {@code message.getFrom()}, {@code message.getRequestVote()},
   * {@code upToDate(lastLogTerm, lastLogIndex)} (whether the candidate's log is good enough),
   * {@code refuse(step, request)} (sends a no), {@code voteReply(granted)} (only builds an answer),
   * {@code resetTimer(step)}, {@code step.votedFor()} (empty without a vote), {@code
   * step.voteFor(candidate)}, {@code step.leaderHeardRecently()}, {@code step.sendNow(to, body)}
   * and {@code step.sendAfterSync(to, body)}.
   */
  protected abstract void onRequestVote(Step step, Envelope message);

  /**
   * Counts a vote for this server in the current term, and decides whether it has won. Votes can
   * arrive late or twice. The server's own vote arrives here, too, when it is on disk. A new leader
   * begins with a restarted timer. The candidate need not be a voter.
   *
   * <p>A term must never have two leaders, and a server must never lead a term that it could forget
   * in a crash.
   *
   * <p>An implementation can use {@link #votes}, {@code resetTimer(step)}, {@code
   * electorate.isQuorum(has)}, {@code step.role()}, {@code step.self()} and {@code
   * step.becomeLeader()}.
   */
  protected abstract void onVote(Step step, String voter);

  /**
   * Returns whether a candidate whose log ends with this term and index may get this server's vote.
   *
   * <p>The candidate must never lack an entry of this server that may be committed. A log that is
   * as good as this server's is good enough.
   *
   * <p>An implementation can use {@code log.lastTerm()} and {@code log.lastIndex()}.
   */
  protected abstract boolean upToDate(long lastLogTerm, long lastLogIndex);

  /**
   * Finds out with a {@code PreVote} to the other voters whether this server could win the next
   * term. The request carries that term instead of the current one, and a round that no earlier
   * pre-vote had. The caller looks for a quorum in {@link #preVotes} right afterwards, and this
   * server sends itself no message.
   *
   * <p>A pre-vote must never change a term or a vote, or wait for anything without need. Answers to
   * an earlier pre-vote must never count for this one.
   *
   * <p>An implementation can use {@link #preVoteTerm}, {@link #preVoteRound}, {@link #preVotes},
   * {@code electorate.members()}, {@code electorate.votes(id)}, {@code log.lastIndex()}, {@code
   * log.lastTerm()}, {@code step.self()}, {@code step.currentTerm()}, and the ways to send: {@code
   * step.sendNow(to, body)}, {@code step.sendNow(to, term, body)} and {@code step.sendAfterSync(to,
   * body)}.
   */
  protected abstract void askForPreVotes(Step step);

  /**
   * Tells the sender of a {@code PreVote} whether it could get this server's vote in the next term.
   *
   * <p>The answer must never encourage a server that would depose a working leader, or that may
   * lack committed entries. The answer binds this server to nothing.
   *
   * <p>An implementation can use {@code message.getPreVote()}, {@code grantPreVote(step, request)}
   * and {@code refuse(step, request)}, which both send the answer, {@code upToDate(lastLogTerm,
   * lastLogIndex)} and {@code step.leaderHeardRecently()}.
   */
  protected abstract void onPreVote(Step step, Envelope message);

  /**
   * Handles a {@code PreVoteReply}, which may be a refusal, and goes on to the election when this
   * server can win it. A granted answer repeats the term (in the envelope) and the round of its
   * request.
   *
   * <p>An outdated answer must never lead to an election. A server that has found a leader in the
   * meantime must not disturb it.
   *
   * <p>An implementation can use {@link #preVoteTerm}, {@link #preVoteRound}, {@link #preVotes},
   * {@code message.getFrom()}, {@code message.getTerm()}, {@code message.getPreVoteReply()}, {@code
   * startElectionWithPreVotes(step)} (which does nothing without a quorum) and {@code
   * step.leader()} (empty if unknown).
   */
  protected abstract void onPreVoteReply(Step step, Envelope message);

  /**
   * Ends the leadership of a leader that is cut off. Called on a leader when its timer expires. A
   * follower is out of reach when it was not heard for two minimum timeouts. The check can be
   * switched off: {@code config.checkQuorum()}.
   *
   * <p>A leader that can still form a quorum must never step down.
   *
   * <p>An implementation can use {@code config.electionTimeoutNanos()}, {@code
   * electorate.isQuorum(has)}, {@code step.heardAt(follower)}, {@code step.now()}, {@code
   * step.self()} and {@code step.becomeFollower()}.
   */
  protected abstract void checkQuorum(Step step);

  // Helpers

  /** Answers a {@code PreVote} with yes. The answer has the term of the request. */
  protected static void grantPreVote(Step step, Envelope request) {
    replyPreVote(step, request, request.getTerm(), true);
  }

  private static void replyPreVote(Step step, Envelope request, long term, boolean granted) {
    PreVoteReply reply =
        PreVoteReply.newBuilder()
            .setGranted(granted)
            .setRound(request.getPreVote().getRound())
            .build();
    step.sendNow(request.getFrom(), term, Envelope.newBuilder().setPreVoteReply(reply));
  }

  /** Returns the answer to a {@code RequestVote}. */
  protected static Envelope.Builder voteReply(boolean granted) {
    return Envelope.newBuilder()
        .setRequestVoteReply(RequestVoteReply.newBuilder().setGranted(granted));
  }

  @Override
  public void describe(StringBuilder text) {
    if (preVoteTerm != 0) {
      text.append(" preVotes=").append(preVotes);
    }
    if (!votes.isEmpty()) {
      text.append(" votes=").append(votes);
    }
  }
}
