package io.raftlessons.sim;

import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.runtime.Internal;

/**
 * Receives everything that happens in a simulated world, to record it for readers. A recorder must
 * not change anything: the run is the same without it.
 */
@Internal
public interface Recorder {
  /**
   * Called after each step of a core. The parameters are those of {@link Check#stepped}. Messages
   * that the step sends at once are reported after this call.
   */
  void stepped(String server, RaftCore core, Object input, Effects effects);

  /** Called for every other event. All events of one message refer to the same message object. */
  void happened(Trace.Event event);
}
