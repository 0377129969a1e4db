package io.raftlessons.replication.kill9;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills processes ({@code kill -9}) that append to a store, and checks the store afterwards. The
 * store must open, contain every acknowledged record unchanged and without gaps, and accept further
 * records.
 *
 * <p>{@code ./mvnw -q -Plong -pl lesson-02-replication -am test -Dtest=Kill9Experiment} prints a
 * table. {@code -Dkill9.stores=} selects stores by the names in {@link Kill9Store}, separated by
 * commas. {@code -Dkill9.trials=60} sets the number of processes per store. {@code -Dkill9.seed=1}
 * determines how long after its first acknowledgement each process is killed, at most 400 ms.
 * {@code -Dkill9.perAppend=1,100} sets the number of records per append; the values are used in
 * turn.
 *
 * <p>The test fails if a single kill damages a store.
 *
 * <p>A killed process does not lose data that it has passed to the operating system, so this is not
 * a test of syncs. {@code SegmentedLogStoreFaultsTest} simulates power failures.
 */
class Kill9Experiment {
  private static final long LONGEST = TimeUnit.MILLISECONDS.toNanos(400);
  private static final String TABLE = "%-16s%8s%8s%14s  %s%n";

  @TempDir Path directory;

  @Test
  void stores() throws IOException, InterruptedException {
    int trials = Integer.getInteger("kill9.trials", 60);
    String[] names =
        System.getProperty(
                "kill9.stores", "segmented,segmented-waves,file-stable,mapdb,mapdb-stable")
            .split(",");
    List<String> broken = new ArrayList<>();
    System.out.printf(TABLE, "store", "trials", "whole", "acknowledged", "what failed");
    for (String name : names) {
      Kill9Store store = Kill9Store.named(name);
      Map<String, Integer> problems = new TreeMap<>();
      long acknowledged = 0;
      int whole = 0;
      for (int trial = 0; trial < trials; trial++) {
        Trial result = run(store, directory.resolve(name + "-" + trial), trial);
        acknowledged += result.acknowledged();
        whole += result.whole() ? 1 : 0;
        if (!result.whole()) {
          problems.merge(result.problem(), 1, Integer::sum);
        }
      }
      System.out.printf(TABLE, name, trials, whole, acknowledged, "");
      problems.forEach(
          (problem, times) -> System.out.printf(Locale.ROOT, "  %d x %s%n", times, problem));
      if (whole < trials) {
        broken.add(name + " " + problems);
      }
    }
    assertThat(broken).isEmpty();
  }

  static Trial run(Kill9Store store, Path directory, int trial)
      throws IOException, InterruptedException {
    SplittableRandom random =
        new SplittableRandom(Long.getLong("kill9.seed", 1) * 1_000_003 + trial);
    String[] perAppend = System.getProperty("kill9.perAppend", "1,100").split(",");
    return Trial.run(
        store,
        Files.createDirectory(directory),
        Integer.parseInt(perAppend[trial % perAppend.length]),
        1,
        random.nextLong(LONGEST));
  }
}
