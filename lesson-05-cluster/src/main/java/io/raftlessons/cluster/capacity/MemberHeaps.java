package io.raftlessons.cluster.capacity;

import io.raftlessons.cluster.config.MemoryBudget;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads and writes the entries of {@link Capacity#HEAPS}. A node stores its nominal heap under its
 * name. If its JVM may grow further, it adds a second entry with its largest heap.
 */
final class MemberHeaps {
  private static final String MAX_SUFFIX = "/max";

  private MemberHeaps() {}

  static void write(Map<String, Long> entries, String node, MemoryBudget memory) {
    entries.put(node, memory.heapBytes());
    if (memory.maxHeapBytes() > memory.heapBytes()) {
      entries.put(node + MAX_SUFFIX, memory.maxHeapBytes());
    } else {
      entries.remove(node + MAX_SUFFIX);
    }
  }

  /** Returns the budgets of the members that have published their heaps, by name. */
  static Map<String, MemoryBudget> read(Map<String, Long> entries, Collection<String> members) {
    Map<String, MemoryBudget> budgets = new TreeMap<>();
    for (String member : members) {
      Long nominal = entries.get(member);
      if (nominal != null) {
        MemoryBudget automatic =
            MemoryBudget.automatic(entries.getOrDefault(member + MAX_SUFFIX, nominal));
        // In entries that version 0.9 has rewritten, the maximum may not match the heap.
        budgets.put(
            member, automatic.heapBytes() == nominal ? automatic : new MemoryBudget(nominal));
      }
    }
    return budgets;
  }
}
