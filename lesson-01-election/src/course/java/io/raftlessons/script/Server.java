package io.raftlessons.script;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.runtime.Host;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A server of one of the lessons, and its disk. The disk keeps its contents when the server
 * crashes.
 */
public interface Server {
  /** Creates servers with empty disks. */
  interface Factory {
    /**
     * Creates a server.
     *
     * @param told receives what the server does besides sending messages and writing, such as
     *     "applies x"
     */
    Server create(Consumer<String> told);

    /** Returns a line for each request of a client and each answer, if a play lists them. */
    default List<String> clientRequests() {
      return List.of();
    }
  }

  /** Starts the server from the contents of its disk. */
  void start(RaftConfig config, Collection<String> voters, Host host, Actor observer)
      throws IOException;

  /** Writes a term without a vote to the disk of a server that is not running. */
  void storeTerm(long currentTerm);

  /**
   * Returns when the timer of a running server without a {@link io.raftlessons.core.RaftCore}
   * expires, in nanoseconds; empty if that is not known.
   */
  default OptionalLong timer() {
    return OptionalLong.empty();
  }

  /** Shows a message that this server sends to the checks that the server makes itself. */
  default void sent(Envelope message) {}

  /** Notifies the server's own checks that a command replaces its disk. */
  default void diskReplaced(String id) {}
}
