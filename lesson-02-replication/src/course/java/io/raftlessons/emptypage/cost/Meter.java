package io.raftlessons.emptypage.cost;

/** Counts what the servers do in one workload, and stops a workload that is too much work. */
final class Meter {
  /** The limit for calls to the solution and from it. The limit also ends each endless wait. */
  private static final int MAX_CALLS = 30_000;

  /** The limit for entries in messages and saves, each of which the solution has copied. */
  private static final int MAX_COPIES = 3_000_000;

  // The counts of the measured parts of the workload
  int ticks;
  int messages;
  int entries;
  int saves;
  int snapshots;
  int roundTrips;

  /** Whether the workload is in a measured part, and does not prepare one. */
  private boolean measuring;

  // The work of all parts
  private int calls;
  private int copies;

  /** Runs a measured part of the workload. */
  void measure(Runnable part) {
    measuring = true;
    part.run();
    measuring = false;
  }

  void ticked() {
    ticks += measuring ? 1 : 0;
  }

  void sent(int entryCount, boolean isSnapshot) {
    if (measuring) {
      messages++;
      entries += entryCount;
      snapshots += isSnapshot ? 1 : 0;
    }
    worked(entryCount);
  }

  void saved(int entryCount) {
    saves += measuring ? 1 : 0;
    worked(entryCount);
  }

  /**
   * Counts one call that has copied some entries.
   *
   * @throws Stopped at this call and at each later one, if the work exceeds a limit
   */
  void worked(int entryCount) {
    if (calls > MAX_CALLS || copies > MAX_COPIES) {
      throw new Stopped("");
    }
    calls++;
    copies += entryCount;
  }
}
