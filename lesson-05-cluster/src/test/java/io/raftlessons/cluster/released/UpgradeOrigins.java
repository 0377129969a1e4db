package io.raftlessons.cluster.released;

import java.util.List;
import java.util.function.Function;

/** Selects the releases from which the tests with one process for each node upgrade. */
public final class UpgradeOrigins {
  /** The oldest release from which the manual promises a rolling upgrade. */
  private static final String FIRST_PROMISED = "0.10.0";

  private UpgradeOrigins() {}

  /** Returns the releases before the last one that {@code -Dupgrade.from} selects. */
  public static <T> List<T> beforeTheLast(List<T> oldestFirst, Function<T, String> version) {
    List<String> versions = oldestFirst.stream().map(version).toList();
    int last = oldestFirst.size() - 1;
    List<T> promised = oldestFirst.subList(versions.indexOf(FIRST_PROMISED), last);
    String choice = System.getProperty("upgrade.from", "last");
    return switch (choice) {
      case "all" -> oldestFirst.subList(0, last);
      case "promised" -> promised;
      case "sample" -> sample(promised, versions.get(last));
      case "last" -> List.of();
      default ->
          throw new IllegalArgumentException(
              "upgrade.from is " + choice + ". Use last, sample, promised or all");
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
