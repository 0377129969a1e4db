package io.raftlessons.cluster.released;

import java.util.List;
import java.util.function.Function;

/**
 * Selects the releases whose data {@link ReleasedClusterTest} opens with one process for each node.
 */
final class UpgradeOrigins {
  private UpgradeOrigins() {}

  /** Returns the releases before the last one that {@code -Dupgrade.from} selects. */
  static <T> List<T> beforeTheLast(List<T> oldestFirst, Function<T, String> version) {
    int last = oldestFirst.size() - 1;
    List<T> earlier = oldestFirst.subList(0, last);
    String choice = System.getProperty("upgrade.from", "last");
    return switch (choice) {
      case "all" -> earlier;
      case "sample" -> sample(earlier, version.apply(oldestFirst.get(last)));
      case "last" -> List.of();
      default ->
          throw new IllegalArgumentException(
              "upgrade.from is " + choice + ". Use last, sample or all");
    };
  }

  /** Returns the first release, and the later one whose turn it is. */
  private static <T> List<T> sample(List<T> releases, String lastVersion) {
    int minor = Integer.parseInt(lastVersion.split("\\.", -1)[1]);
    // The list grows with the version, so a remainder alone would soon stay at one release.
    int turn = minor - Integer.highestOneBit(minor);
    return List.of(releases.get(0), releases.get(1 + turn % (releases.size() - 1)));
  }
}
