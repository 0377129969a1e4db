package io.raftlessons.emptypage.check;

/**
 * Ends a run from inside the student's code, and says nothing about that code. The guards let this
 * error pass, and blame the student's code for everything else that a call throws.
 */
public abstract class RunEnded extends Error {
  private static final long serialVersionUID = 1;
}
