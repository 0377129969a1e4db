package io.raftlessons.substitutes.io.raftlessons.emptypage.lab;

/** Removes a check that would run in every turn of a student's loop. */
final class BlockingLimitMethods {
  private BlockingLimitMethods() {}

  /** Does nothing, because a worker has no second thread that could abandon it. */
  static void endIfAbandoned() {}
}
