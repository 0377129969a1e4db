package io.raftlessons.emptypage.cost;

import io.raftlessons.emptypage.check.RunEnded;

/** Ends a workload early. An error, so that a solution that catches exceptions lets it pass. */
final class Stopped extends RunEnded {
  private static final long serialVersionUID = 1;

  /** The failure of the solution, such as "s1 throws ...", or "" if the work has hit its limit. */
  final String failure;

  Stopped(String failure) {
    this.failure = failure;
  }
}
