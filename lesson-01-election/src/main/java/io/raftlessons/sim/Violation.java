package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;

/** Thrown if a run breaks a rule. Contains the name of the rule and what happened. */
@Internal
public final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String rule;

  public Violation(String rule, String seen) {
    super(rule + ": " + seen);
    this.rule = rule;
  }

  /** Returns the rule's name, such as "ElectionSafety". */
  public String rule() {
    return rule;
  }
}
