package io.raftlessons.cluster.integration;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/** Counts the results of all attempts that clients began in one phase of the test. Thread-safe. */
final class Phase {
  private final String name;
  private final List<Integer> liveNodes;
  private final AtomicIntegerArray acknowledgedWrites = new AtomicIntegerArray(4);
  private final AtomicInteger retries = new AtomicInteger();
  private final AtomicInteger unknown = new AtomicInteger();

  /**
   * @param liveNodes nodes that must acknowledge new writes before the phase ends
   */
  Phase(String name, List<Integer> liveNodes) {
    this.name = name;
    this.liveNodes = liveNodes;
  }

  void acknowledgedWrite(int node) {
    acknowledgedWrites.incrementAndGet(node);
  }

  void retry() {
    retries.incrementAndGet();
  }

  void unknownOutcome() {
    unknown.incrementAndGet();
  }

  boolean awaitsWrites() {
    return !liveNodes.isEmpty();
  }

  /** Returns the smallest number of acknowledged writes of all live nodes. */
  int fewestWrites() {
    return liveNodes.stream().mapToInt(acknowledgedWrites::get).min().orElse(0);
  }

  int retries() {
    return retries.get();
  }

  int unknownOutcomes() {
    return unknown.get();
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%s: writes %d, %d, %d at the three nodes, %d retries, %d unknown outcomes",
        name,
        acknowledgedWrites.get(1),
        acknowledgedWrites.get(2),
        acknowledgedWrites.get(3),
        retries.get(),
        unknown.get());
  }
}
