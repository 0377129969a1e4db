package io.raftlessons.emptypage.check;

import java.util.Optional;

/**
 * The runs of a stage whose checker needs no Raft: those of the ingress, or those of the archive. A
 * run depends only on the solution and on its number. The score counts the numbers below {@link
 * Goal#walks}, and a deep search goes on with higher ones.
 */
interface Trials {
  /** A run that has ended. */
  interface Trial {
    /** Returns the rule that the run has broken. A rule of speed never hides another rule. */
    Optional<Rule> broken();

    /** Returns the number of calls to the solution, or of its requests to the bucket. */
    int calls();

    /** Returns a hash of all that the solution has done in this run. */
    int digest();

    /** Shrinks a run that has broken a rule, and returns its story. */
    Story story();
  }

  static Trials of(Implementation implementation, Goal goal) {
    return goal == Goal.INGRESS
        ? new IngressTrials(implementation)
        : new ArchiveTrials(implementation);
  }

  /** Returns how many runs have no faults. They have the lowest numbers, and demand the work. */
  int withoutFaults();

  Trial play(long number);
}
