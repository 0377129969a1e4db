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
import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** A right solution with arrays, exceptions, and nested and anonymous classes. */
public final class MyElection extends ReferenceElection {
  public MyElection(
      RaftConfig config, LogView log, Electorate electorate, Gate gate, RandomGenerator random) {
    super(config, log, electorate, gate, random);
  }

  private static final class Refusal extends Exception {
    Refusal(String reason) {
      super(reason);
    }
  }

  /** Visits the other voters. */
  private abstract class Broadcast {
    abstract void sendTo(String peer);

    final void run(Step step) {
      String[] members = electorate.members().toArray(new String[0]);
      for (int i = 0; i < members.length; i++) {
        if (members[i].compareTo(step.self()) == 0 || !electorate.votes(members[i])) {
          continue;
        }
        sendTo(members[i]);
      }
    }
  }

  private static void require(boolean condition, String reason) throws Refusal {
    if (!condition) {
      throw new Refusal("refused: " + reason);
    }
  }

  @Override
  protected long deadline(Step step) {
    switch (step.role().name()) {
      case "LEADER":
        return timerStartedAt + config.electionTimeoutNanos();
      default:
        long[] starts = {timerStartedAt, step.leaderHeardAt()};
        Arrays.sort(starts);
        return starts[starts.length - 1] + timeout;
    }
  }

  @Override
  protected void resetTimer(Step step) {
    Long minimum = config.electionTimeoutNanos();
    timerStartedAt = step.now();
    timeout = minimum;
    timeout += random.nextLong(minimum);
    assert timeout >= minimum : "the timeout is too short";
  }

  @Override
  protected void startElection(Step step, boolean transfer) {
    resetTimer(step);
    step.becomeCandidate();
    new Broadcast() {
      @Override
      void sendTo(String peer) {
        RequestVote.Builder request = RequestVote.newBuilder();
        request.setLastLogIndex(log.lastIndex());
        request.setLastLogTerm(log.lastTerm());
        request.setLeadershipTransfer(transfer);
        step.sendAfterSync(peer, Envelope.newBuilder().setRequestVote(request.build()));
      }
    }.run(step);
  }

  @Override
  protected void onRequestVote(Step step, Envelope message) {
    RequestVote request = message.getRequestVote();
    boolean granted = false;
    try {
      if (!step.votedFor().equals(message.getFrom())) {
        require(step.votedFor().length() == 0, "voted");
        require(request.getLeadershipTransfer() | !step.leaderHeardRecently(), "has a leader");
      }
      require(upToDate(request.getLastLogTerm(), request.getLastLogIndex()), "log");
      granted = true;
    } catch (Refusal refusal) {
      if (!refusal.getMessage().startsWith("refused: ")) {
        throw new IllegalStateException(refusal);
      }
      refuse(step, message);
    } finally {
      if (granted) {
        step.voteFor(message.getFrom());
        resetTimer(step);
        step.sendAfterSync(message.getFrom(), voteReply(true));
      }
    }
  }

  @Override
  protected void onVote(Step step, String voter) {
    if (step.role() != Role.CANDIDATE) {
      return;
    }
    votes.add(voter);
    Predicate<String> hasVoted =
        new Predicate<>() {
          @Override
          public boolean test(String id) {
            for (Iterator<String> all = votes.iterator(); all.hasNext(); ) {
              if (all.next().equals(id)) {
                return true;
              }
            }
            return false;
          }
        };
    if (hasVoted.test(step.self()) && electorate.isQuorum(hasVoted)) {
      resetTimer(step);
      step.becomeLeader();
    }
  }

  @Override
  protected boolean upToDate(long lastLogTerm, long lastLogIndex) {
    long[][] pairs = new long[2][2];
    pairs[0][0] = lastLogTerm;
    pairs[0][1] = log.lastTerm();
    pairs[1] = new long[] {lastLogIndex, log.lastIndex()};
    int row = 0;
    try {
      while (pairs[row][0] == pairs[row][1]) {
        row++;
      }
      return pairs[row][0] > pairs[row][1];
    } catch (ArrayIndexOutOfBoundsException bothAreEqual) {
      return true;
    }
  }

  @Override
  protected void askForPreVotes(Step step) {
    preVoteTerm = step.currentTerm() + 1;
    long round = ++preVoteRound;
    preVotes.clear();
    preVotes.add(step.self());
    class AskAll extends Broadcast {
      @Override
      void sendTo(String peer) {
        PreVote.Builder request = PreVote.newBuilder().setRound(round);
        request.setLastLogIndex(log.lastIndex()).setLastLogTerm(log.lastTerm());
        step.sendNow(peer, preVoteTerm, Envelope.newBuilder().setPreVote(request));
      }
    }
    new AskAll().run(step);
  }

  @Override
  protected void onPreVote(Step step, Envelope message) {
    PreVote request = message.getPreVote();
    try {
      require(!step.leaderHeardRecently(), "has a leader");
      require(upToDate(request.getLastLogTerm(), request.getLastLogIndex()), "log");
      grantPreVote(step, message);
    } catch (Refusal | IllegalArgumentException refusal) {
      refuse(step, message);
    }
  }

  @Override
  protected void onPreVoteReply(Step step, Envelope message) {
    long[] answered = {message.getTerm(), message.getPreVoteReply().getRound()};
    boolean[] conditions = {
      message.getPreVoteReply().getGranted(),
      Arrays.equals(answered.clone(), new long[] {preVoteTerm, preVoteRound}),
      "".equals(step.leader())
    };
    for (boolean holds : conditions) {
      if (!holds) {
        return;
      }
    }
    preVotes.add(message.getFrom());
    startElectionWithPreVotes(step);
  }

  @Override
  protected void checkQuorum(Step step) {
    long since = step.now() - (config.electionTimeoutNanos() << 1);
    StringBuilder reached = new StringBuilder(",").append(step.self()).append(',');
    for (String id : electorate.members()) {
      if (step.heardAt(id) > since) {
        reached.append(id).append(',');
      }
    }
    if (config.checkQuorum() && !electorate.isQuorum(id -> reached.indexOf("," + id + ",") >= 0)) {
      step.becomeFollower();
    }
  }
}
