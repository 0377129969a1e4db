package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;

/**
 * A kind of simulated run: the servers of a lesson, with faults and with checks from start to end.
 */
@Internal
public interface Scenario {
  /** Returns the name that the command to repeat a run uses. */
  String name();

  /**
   * Prepares a run.
   *
   * @param seed determines the whole run
   */
  Run prepare(long seed);

  /** A run that has been prepared but not started. */
  interface Run {
    SimWorld world();

    /**
     * Executes the run: causes faults, ends them, and waits for everything that must happen then.
     *
     * @throws Violation if a rule is broken, or if something that must happen does not
     */
    void play();
  }
}
