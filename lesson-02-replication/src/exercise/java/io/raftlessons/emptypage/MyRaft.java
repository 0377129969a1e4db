package io.raftlessons.emptypage;

/**
 * Your own Raft, with nothing of the reference behind it. Read RaftServer, and keep Figure 2 of the
 * paper beside you. "./lab raft" grades this class in three stages:
 *
 * <ol>
 *   <li>A leader is elected. You need no log and no save.
 *   <li>Commands are replicated. You need no save.
 *   <li>Crashes lose nothing.
 * </ol>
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
