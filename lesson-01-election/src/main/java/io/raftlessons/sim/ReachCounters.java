package io.raftlessons.sim;

import io.raftlessons.runtime.Internal;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Counts which faults and events a run has reached. A test that never met a fault proves nothing
 * about it, so batches print these counters and fail if one of them stays at zero.
 */
@Internal
public final class ReachCounters {
  private final SortedMap<String, long[]> counts = new TreeMap<>();

  public void count(String what) {
    add(what, 1);
  }

  public void add(String what, long n) {
    counts.computeIfAbsent(what, w -> new long[1])[0] += n;
  }

  public long of(String what) {
    long[] count = counts.get(what);
    return count == null ? 0 : count[0];
  }

  /** Adds the counters of another run. */
  public void addAll(ReachCounters other) {
    other.counts.forEach((what, n) -> add(what, n[0]));
  }

  /** Adds one for every event that the other run has reached at least once. */
  public void countAll(ReachCounters other) {
    other.counts.keySet().forEach(this::count);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    counts.forEach((what, n) -> text.append(String.format(Locale.ROOT, "%,16d  %s%n", n[0], what)));
    return text.toString();
  }
}
