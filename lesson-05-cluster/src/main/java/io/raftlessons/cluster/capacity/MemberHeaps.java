package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.config.MemoryBudget;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads and writes the entries of {@link Capacity#HEAPS}. A node stores its nominal heap under its
 * name. If its JVM may grow further, it adds a second entry with its largest heap, and a third one
 * with the part of that heap beyond {@link #LARGEST_MAX}.
 */
final class MemberHeaps {
  private static final String MAX_SUFFIX = "/max";
  private static final String EXTRA_SUFFIX = "/extra";

  /**
   * The largest value of a second entry. With a larger one, a leader of version 0.19 would count
   * the journals as data, and refuse requests during a rolling upgrade.
   */
  private static final long LARGEST_MAX = 1L << 30;

  private MemberHeaps() {}

  static void write(Map<String, Long> entries, String node, MemoryBudget memory) {
    entries.put(node, memory.heapBytes());
    entries.remove(node + MAX_SUFFIX);
    entries.remove(node + EXTRA_SUFFIX);
    if (memory.maxHeapBytes() > memory.heapBytes()) {
      long max = Math.min(memory.maxHeapBytes(), LARGEST_MAX);
      entries.put(node + MAX_SUFFIX, max);
      entries.put(node + EXTRA_SUFFIX, memory.maxHeapBytes() - max);
    }
  }

  /** Returns the budgets of the members that have published their heaps, by name. */
  static Map<String, MemoryBudget> read(Map<String, Long> entries, Collection<String> members) {
    Map<String, MemoryBudget> budgets = new TreeMap<>();
    for (String member : members) {
      Long nominal = entries.get(member);
      if (nominal != null) {
        long max = entries.getOrDefault(member + MAX_SUFFIX, nominal);
        long extra = max == LARGEST_MAX ? entries.getOrDefault(member + EXTRA_SUFFIX, 0L) : 0;
        MemoryBudget automatic = MemoryBudget.automatic(max + extra);
        // In entries that version 0.9 has rewritten, the maximum may not match the heap.
        budgets.put(
            member, automatic.heapBytes() == nominal ? automatic : new MemoryBudget(nominal));
      }
    }
    return budgets;
  }
}
