package io.raftlessons.membership.sim;

import io.raftlessons.wire.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Knows which configurations are older than the disk of a server. In such a configuration, the
 * entry of the server refers to its former disk. A later configuration may also refer to the former
 * disk, but this class does not find that out.
 */
final class FormerDisks {
  private record Appended(long index, Configuration configuration) {}

  /** The configurations that leaders have appended, oldest first. */
  private final List<Appended> appended = new ArrayList<>();

  /** For each server, the number of configurations at the time when its disk was last emptied. */
  private final Map<String, Integer> emptiedAt = new TreeMap<>();

  /** Notes that a leader has appended this configuration to its log. */
  void appended(long index, Configuration configuration) {
    appended.add(new Appended(index, configuration));
  }

  void emptied(String server) {
    emptiedAt.put(server, appended.size());
  }

  /** Returns whether this configuration is older than the server's disk. */
  boolean predatesDisk(String server, long index, Configuration configuration) {
    Integer before = emptiedAt.get(server);
    return before != null && appended.lastIndexOf(new Appended(index, configuration)) < before;
  }
}
