package io.raftlessons.sim;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.Envelope;

/**
 * Observes a run from outside and throws a {@link Violation} when a rule is broken. A check sees
 * every step of every server, every message when it is sent, and every crash.
 */
@Internal
public interface Check {
  /**
   * Called after each step of a core.
   *
   * @param server the server's id
   * @param input the message, or a text that names the input
   */
  default void stepped(String server, RaftCore core, Object input, Effects effects) {}

  /** Called when a message leaves its sender. The message may never arrive. */
  default void sent(Envelope envelope) {}

  /**
   * Called when a server has crashed. It has lost its memory and everything on its disk that was
   * not synced.
   */
  default void crashed(String server) {}

  /**
   * Called when a stopped server gets another disk: an empty one, or an earlier copy of its own.
   * The server has then forgotten votes and entries that it acknowledged, and the other servers
   * must detect that.
   */
  default void diskReplaced(String server) {}

  /** Called at the end of the run, when everything that the scenario waits for has happened. */
  default void atEnd() {}
}
