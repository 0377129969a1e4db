package io.raftlessons.emptypage;

import java.util.List;

/** A solution of stage 1 alone: it has no log, never saves, and does not answer heartbeats. */
public final class ElectionOnlyRaft implements RaftServer {
  private final int me;
  private final int servers;
  private final Outside outside;
  private int term;
  private int votedFor = NOBODY;

  /** The servers that have voted for this one in its term, as bits; 0 for a follower. */
  private int votes;

  private int timer;

  public ElectionOnlyRaft(int me, int servers, Saved saved, Outside outside) {
    this.me = me;
    this.servers = servers;
    this.outside = outside;
    term = saved.currentTerm();
    restartTimer();
  }

  @Override
  public void tick() {
    timer--;
    if (isLeader() && timer % 4 == 0) {
      broadcast(new AppendEntries(term, 0, 0, List.of(), 0));
    } else if (!isLeader() && timer <= 0) {
      term++;
      votedFor = me;
      votes = 1 << me;
      restartTimer();
      broadcast(new RequestVote(term, 0, 0));
    }
  }

  @Override
  public void receive(int from, Message message) {
    if (message.term() > term) {
      term = message.term();
      votedFor = NOBODY;
      votes = 0;
    }
    if (message.term() < term) {
      return;
    }
    if (message instanceof RequestVote && votedFor == NOBODY) {
      votedFor = from;
      restartTimer();
      outside.send(from, new RequestVoteReply(term, true));
    } else if (message instanceof RequestVoteReply && votes != 0) {
      votes |= 1 << from;
    } else if (message instanceof AppendEntries) {
      votes = 0;
      restartTimer();
    }
  }

  @Override
  public boolean isLeader() {
    return Integer.bitCount(votes) > servers / 2;
  }

  @Override
  public void propose(String command) {
    throw new UnsupportedOperationException("stage 1 has no commands");
  }

  private void restartTimer() {
    timer = 20 + outside.random(20);
  }

  private void broadcast(Message message) {
    for (int i = 1; i < servers; i++) {
      outside.send((me + i) % servers, message);
    }
  }
}
