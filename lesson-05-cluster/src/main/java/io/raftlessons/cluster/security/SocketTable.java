package io.raftlessons.cluster.security;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/** The TCP sockets that the kernel knows. Thread-safe. */
public interface SocketTable {
  /**
   * One end of a TCP connection.
   *
   * @param isEstablished whether neither end has begun to close the connection
   * @param uid the account that has created the socket; meaningless without an inode
   * @param inode 0 if no process has the socket open
   */
  record Entry(
      InetSocketAddress local,
      InetSocketAddress remote,
      boolean isEstablished,
      long uid,
      long inode) {}

  /**
   * Returns the socket at {@code local} that is connected to {@code remote}; empty if there is
   * none.
   *
   * @throws IOException if the kernel does not answer
   */
  Optional<Entry> find(InetSocketAddress local, InetSocketAddress remote) throws IOException;
}
