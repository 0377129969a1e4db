package io.raftlessons.election;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.LogView;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.Step;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.PreVote;
import io.raftlessons.wire.RequestVote;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A right solution with records, enums, streams and switch expressions. */
public final class MyElection extends ReferenceElection {
  public MyElection(
      RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random) {
    super(config, log, electorate, gate, random);
  }

  private record LogEnd(long term, long index) implements Comparable<LogEnd> {
    private static final Comparator<LogEnd> ORDER =
        Comparator.comparingLong(LogEnd::term).thenComparing(LogEnd::index);

    @Override
    public int compareTo(LogEnd other) {
      return ORDER.compare(this, other);
    }
  }

  private enum Ballot {
    FREE,
    SAME_CANDIDATE,
    OTHER_CANDIDATE;

    static Ballot of(String votedFor, String candidate) {
      return Optional.of(votedFor)
          .filter(Predicate.not(String::isEmpty))
          .map(id -> id.equals(candidate) ? SAME_CANDIDATE : OTHER_CANDIDATE)
          .orElse(FREE);
    }
  }

  private LogEnd end() {
    return new LogEnd(log.lastTerm(), log.lastIndex());
  }

  private Stream<String> otherVoters(Step step) {
    return electorate.members().stream()
        .filter(electorate::votes)
        .filter(Predicate.not(step.self()::equals));
  }

  @Override
  protected long deadline(Step step) {
    return switch (step.role()) {
      case LEADER -> timerStartedAt + config.electionTimeoutNanos();
      default -> LongStream.of(timerStartedAt, step.leaderHeardAt()).max().orElseThrow() + timeout;
    };
  }

  @Override
  protected void resetTimer(Step step) {
    var minimum = config.electionTimeoutNanos();
    timerStartedAt = step.now();
    timeout = Math.addExact(minimum, random.nextLong(minimum));
  }

  @Override
  protected void startElection(Step step, boolean transfer) {
    resetTimer(step);
    step.becomeCandidate();
    var request =
        RequestVote.newBuilder()
            .setLastLogIndex(end().index())
            .setLastLogTerm(end().term())
            .setLeadershipTransfer(transfer);
    otherVoters(step)
        .forEach(peer -> step.sendAfterSync(peer, Envelope.newBuilder().setRequestVote(request)));
  }

  @Override
  protected void onRequestVote(Step step, Envelope message) {
    var request = message.getRequestVote();
    boolean free =
        switch (Ballot.of(step.votedFor(), message.getFrom())) {
          case OTHER_CANDIDATE -> false;
          case SAME_CANDIDATE -> true;
          case FREE -> {
            yield request.getLeadershipTransfer() || !step.leaderHeardRecently();
          }
        };
    if (free && upToDate(request.getLastLogTerm(), request.getLastLogIndex())) {
      step.voteFor(message.getFrom());
      resetTimer(step);
      step.sendAfterSync(message.getFrom(), voteReply(true));
    } else {
      refuse(step, message);
    }
  }

  @Override
  protected void onVote(Step step, String voter) {
    if (step.role() == Role.CANDIDATE) {
      votes.add(voter);
      if (votes.stream().anyMatch(step.self()::equals) && electorate.isQuorum(votes::contains)) {
        resetTimer(step);
        step.becomeLeader();
      }
    }
  }

  @Override
  protected boolean upToDate(long lastLogTerm, long lastLogIndex) {
    var theirs = new LogEnd(lastLogTerm, lastLogIndex);
    return theirs.equals(end()) || theirs.compareTo(end()) > 0;
  }

  @Override
  protected void askForPreVotes(Step step) {
    preVoteTerm = step.currentTerm() + 1;
    preVoteRound += 1;
    preVotes.removeIf(id -> true);
    preVotes.add(step.self());
    var request =
        PreVote.newBuilder()
            .setLastLogIndex(end().index())
            .setLastLogTerm(end().term())
            .setRound(preVoteRound);
    for (var peer : otherVoters(step).toList()) {
      step.sendNow(peer, preVoteTerm, Envelope.newBuilder().setPreVote(request));
    }
  }

  @Override
  protected void onPreVote(Step step, Envelope message) {
    Optional.of(message.getPreVote())
        .filter(request -> !step.leaderHeardRecently())
        .filter(request -> upToDate(request.getLastLogTerm(), request.getLastLogIndex()))
        .ifPresentOrElse(request -> grantPreVote(step, message), () -> refuse(step, message));
  }

  @Override
  protected void onPreVoteReply(Step step, Envelope message) {
    record Round(long term, long number) {}
    var reply = message.getPreVoteReply();
    var answered = new Round(message.getTerm(), reply.getRound());
    if (reply.getGranted()
        && answered.equals(new Round(preVoteTerm, preVoteRound))
        && step.leader().isEmpty()) {
      preVotes.add(message.getFrom());
      startElectionWithPreVotes(step);
    }
  }

  @Override
  protected void checkQuorum(Step step) {
    long since = step.now() - 2 * config.electionTimeoutNanos();
    var reached =
        electorate.members().stream()
            .collect(
                Collectors.partitioningBy(
                    id -> id.equals(step.self()) || step.heardAt(id) > since, Collectors.toSet()))
            .get(true);
    if (config.checkQuorum() && !electorate.isQuorum(reached::contains)) {
      step.becomeFollower();
    }
  }
}
