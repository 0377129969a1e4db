package io.raftlessons.cluster.released;

import java.util.List;

/** Selects the releases from which the tests with one process for each node upgrade. */
public final class UpgradeOrigins {
  /** The number of releases before the last one from which the manual promises an upgrade. */
  private static final int PROMISED = 6;

  private UpgradeOrigins() {}

  /** Returns the releases before the last one that {@code -Dupgrade.from} selects. */
  public static <T> List<T> beforeTheLast(List<T> oldestFirst) {
    int last = oldestFirst.size() - 1;
    String choice = System.getProperty("upgrade.from", "last");
    return switch (choice) {
      case "all" -> oldestFirst.subList(0, last);
      case "promised" -> oldestFirst.subList(last - PROMISED, last);
      case "last" -> List.of();
      default ->
          throw new IllegalArgumentException(
              "upgrade.from is " + choice + ". Use last, promised or all");
    };
  }
}
