package io.raftlessons.sim;

/** Counts what the crashes of a simulated disk have destroyed. */
final class SimDiskLosses {
  long writesLost;
  long writesTorn;
  long writesReordered;
  long directoryEntriesLost;
}
