package io.raftlessons.emptypage.lesson1;

import io.raftlessons.emptypage.RaftServer;

/**
 * Your own Raft. Each server of a cluster is one object of this class.
 *
 * <p>Begin with the election, whose rules are in lesson 1: write tick, receive and isLeader. You
 * need propose and saved only from lesson 2 on. "./lab raft 1" and OwnRaftTest check the election.
 *
 * <p>All servers run in one JVM, so keep your state in instance fields. Use no threads and no clock,
 * and take random numbers from outside.random.
 */
public final class MyRaft implements RaftServer {
  private final int me;
  private final int servers;
  private final Outside outside;

  public MyRaft(int me, int servers, Saved saved, Outside outside) {
    this.me = me;
    this.servers = servers;
    this.outside = outside;
  }

  @Override
  public void tick() {}

  @Override
  public void receive(int from, Message message) {}

  @Override
  public boolean isLeader() {
    return false;
  }

  @Override
  public void propose(String command) {}
}
