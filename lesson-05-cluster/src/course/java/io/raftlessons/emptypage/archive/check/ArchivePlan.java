package io.raftlessons.emptypage.archive.check;

import java.util.List;

/**
 * All that determines a run of the archive, apart from the solution.
 *
 * @param events the events in their order. A run that has rounds, such as one that {@linkplain
 *     #countsObjects counts objects}, repeats them in each round
 * @param rots whether each object rots in turn after each publish
 */
record ArchivePlan(ArchiveScript script, List<ArchiveEvent> events, boolean rots) {
  /** Returns whether the run has many rounds, and tests whether the bucket grows. */
  boolean countsObjects() {
    return script.equals(ArchiveScript.STEADY);
  }

  ArchivePlan with(List<ArchiveEvent> others) {
    return new ArchivePlan(script, others, rots);
  }
}
