package io.raftlessons.emptypage.members;

import io.raftlessons.emptypage.RaftServer;

/**
 * A server whose voters change (thesis, chapter 4). The first voters are 0 to {@code servers - 1}.
 * After that, the newest {@link Voters} command in a server's log counts, committed or not.
 */
public interface MemberServer extends RaftServer {
  /** Any server from 0 to 6 may run and send messages. At least two of them are voters. */
  int MAX_SERVERS = 7;

  /** Starts to add a voter. Only a leader receives this call. If it ignores it, it is repeated. */
  void addVoter(int server);

  /** Starts to remove a voter, like {@link #addVoter}. That may be the leader. It keeps running. */
  void removeServer(int server);
}
