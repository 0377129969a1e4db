package io.raftlessons.emptypage.check;

import java.util.Optional;
import java.util.ServiceLoader;

/**
 * The runs of a stage whose checker needs no Raft: those of the ingress, or those of the archive. A
 * run depends only on the solution and on its number. The score counts the numbers below {@link
 * Goal#walks}, and a deep search goes on with higher ones.
 */
public interface Trials {
  /** The number of calls that an endless loop counts as in a limit on the work of a search. */
  int CALLS_PER_ENDLESS_LOOP = CreditTally.CALLS_PER_ENDLESS_LOOP;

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

  /** The checker of one stage. Lesson 5 registers its checkers with {@link ServiceLoader}. */
  interface Provider {
    Goal goal();

    Trials trials(Implementation implementation);
  }

  /** Returns the checker of a stage; empty if lesson 5 is not on the class path. */
  static Optional<Provider> provider(Goal goal) {
    for (Provider provider : ServiceLoader.load(Provider.class)) {
      if (provider.goal() == goal) {
        return Optional.of(provider);
      }
    }
    return Optional.empty();
  }

  static Trials of(Implementation implementation, Goal goal) {
    return provider(goal)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the checker of stage " + goal.number() + " is missing. Run it in lesson 5"))
        .trials(implementation);
  }

  /** Returns how many runs have no faults. They have the lowest numbers, and demand the work. */
  int withoutFaults();

  Trial play(long number);
}
