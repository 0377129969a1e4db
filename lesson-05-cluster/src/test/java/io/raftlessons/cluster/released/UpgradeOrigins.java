package io.raftlessons.cluster.released;

import java.util.List;

/** Selects the releases from which the tests with one process for each node upgrade. */
public final class UpgradeOrigins {
  private UpgradeOrigins() {}

  /** Returns the last release, or all releases with {@code -Dupgrade.from=all}. */
  public static <T> List<T> select(List<T> oldestFirst) {
    String choice = System.getProperty("upgrade.from", "last");
    return switch (choice) {
      case "all" -> oldestFirst;
      case "last" -> List.of(oldestFirst.get(oldestFirst.size() - 1));
      default ->
          throw new IllegalArgumentException("upgrade.from is " + choice + ". Use last or all");
    };
  }
}
