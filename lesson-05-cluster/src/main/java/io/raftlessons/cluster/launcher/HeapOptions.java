package io.raftlessons.cluster.launcher;

import com.google.common.math.LongMath;
import com.sun.management.OperatingSystemMXBean;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.MemoryBudget;
import io.raftlessons.cluster.config.Settings;
import java.lang.management.ManagementFactory;
import java.math.RoundingMode;
import java.util.List;

/** Chooses the JVM options that size the heap of a node. */
final class HeapOptions {
  /** The part of the memory that the nodes may use. The rest is for the system and for commands. */
  private static final double NODES_SHARE = 0.85;

  /** The bytes that a JVM needs beside its heap, for network buffers, classes and threads. */
  private static final long OUTSIDE_HEAP = 256L << 20;

  /** A third of the base heap. A larger value would lower the limits on the smallest machines. */
  private static final long YOUNG_GENERATION = 85L << 20;

  private HeapOptions() {}

  /** Returns the memory of this machine in bytes, or the limit of this container if it has one. */
  static long machineMemory() {
    return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getTotalMemorySize();
  }

  /**
   * Returns the options. The first one is {@code -Xmx}, by which the scripts find them.
   *
   * @param memory the memory of the machine in bytes
   * @param nodes how many nodes share the machine
   */
  static List<String> of(ClusterConfig config, long memory, int nodes) {
    if (config.get(Settings.HEAP).isPresent()) {
      return List.of("-Xmx" + config.heap());
    }
    long available = (long) (memory * NODES_SHARE) / nodes - OUTSIDE_HEAP;
    long heap =
        Math.max(MemoryBudget.BASE_HEAP, Math.min(available, MemoryBudget.LARGEST_AUTOMATIC_HEAP));
    if (config.get(Settings.JVM_OPTIONS).stream()
        .anyMatch(option -> option.matches("(-Xmx|-XX:MaxHeapSize=).*"))) {
      // The user's option follows and wins, and all limits follow from its size.
      return List.of(option("-Xmx", heap));
    }
    // The initial heap and the young generation have the JVM's defaults for the base heap. So the
    // process grows with its state only, and the old generation can hold two states.
    return List.of(
        option("-Xmx", heap),
        option("-Xms", Math.min(memory / 64, MemoryBudget.BASE_HEAP)),
        option("-XX:MaxNewSize=", YOUNG_GENERATION),
        "-D" + MemoryBudget.AUTOMATIC_PROPERTY + "=true");
  }

  private static String option(String name, long bytes) {
    return name + LongMath.divide(bytes, 1 << 20, RoundingMode.UP) + "m";
  }
}
