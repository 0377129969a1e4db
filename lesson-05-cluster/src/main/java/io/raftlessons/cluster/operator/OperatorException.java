package io.raftlessons.cluster.operator;

import io.raftlessons.membership.Change;

/** Thrown if the cluster could not do what an operator asked. */
public final class OperatorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean refused;

  OperatorException(boolean refused, String message) {
    super(message);
    this.refused = refused;
  }

  /**
   * Returns the refusal of a change that the operator can force.
   *
   * @param why the reason and the advice
   */
  static OperatorException wouldStopCluster(Change change, String why) {
    return new OperatorException(
        true,
        "refused to %s, because the cluster would stop: %s. To make the change anyway, use --force (HTTP: force=true)"
            .formatted(change.describe(), why));
  }

  /** Returns whether a node has refused the request. Otherwise, no leader was found. */
  public boolean refused() {
    return refused;
  }
}
