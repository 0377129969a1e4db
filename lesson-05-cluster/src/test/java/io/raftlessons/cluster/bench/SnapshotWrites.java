package io.raftlessons.cluster.bench;

import java.io.File;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Counts the snapshots that appear in the directory of a node. Not thread-safe. */
final class SnapshotWrites {
  private final File directory;
  private final Set<String> seen = new HashSet<>();
  private int count;
  private long bytes;

  /** Begins to count after the snapshots that the node has already. */
  SnapshotWrites(Path node) {
    directory = node.resolve("snapshots").toFile();
    poll();
    count = 0;
    bytes = 0;
  }

  /** Looks for new snapshots. A node keeps two, so one call each second misses none. */
  void poll() {
    File[] snapshots = directory.listFiles();
    for (File snapshot : snapshots == null ? new File[0] : snapshots) {
      long size = new File(snapshot, "state.bin").length();
      if (!snapshot.getName().endsWith(".tmp") && size > 0 && seen.add(snapshot.getName())) {
        count++;
        bytes += size;
      }
    }
  }

  int count() {
    return count;
  }

  long bytes() {
    return bytes;
  }
}
