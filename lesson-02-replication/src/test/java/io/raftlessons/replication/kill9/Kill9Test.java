package io.raftlessons.replication.kill9;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a few trials of {@link Kill9Experiment}, and checks that it detects a broken store. */
@Timeout(300)
@Tag("slow")
class Kill9Test {
  @TempDir Path directory;

  @Test
  void everyStoreSurvivesAKill() throws IOException, InterruptedException {
    for (Kill9Store store : Kill9Store.values()) {
      for (int trial = 0; store != Kill9Store.FORGETFUL && trial < 2; trial++) {
        Trial result =
            Kill9Experiment.run(store, directory.resolve(store.label() + "-" + trial), trial);
        assertThat(result.problem()).as(store.label()).isEmpty();
        assertThat(result.acknowledged()).as(store.label()).isPositive();
      }
    }
  }

  /** Kills at different records, until the kills have met all kinds of segments. */
  @Test
  void logSurvivesKillsInGrowingAndInFilledSegments() throws IOException, InterruptedException {
    Set<String> missing = new TreeSet<>(List.of("G$", "F$", "FG", "EF"));
    for (int trial = 1; trial <= 40 && !missing.isEmpty(); trial++) {
      Path data = Files.createDirectory(directory.resolve("waves-" + trial));
      // Records set the moment, because a fast disk would fill gigabytes in a fixed time.
      Trial result = Trial.run(Kill9Store.SEGMENTED_WAVES, data, 1, 130 + (23L * trial) % 200, 0);
      assertThat(result.problem()).isEmpty();
      String kinds = segmentKinds(data.resolve("log"), result.acknowledged());
      missing.removeIf((kinds + "$")::contains);
    }
    assertThat(missing).as("sequences of segments that no kill ($) has met").isEmpty();
  }

  /**
   * Returns a letter for each segment up to the one with this index. F was filled with zeros, G has
   * grown, and E has grown and was left early, with room for a large record.
   */
  private static String segmentKinds(Path log, long index) throws IOException {
    List<Path> segments;
    try (Stream<Path> files = Files.list(log)) {
      segments = files.filter(file -> firstIndex(file) <= index).sorted().toList();
    }
    StringBuilder kinds = new StringBuilder();
    for (Path segment : segments) {
      long room = Kill9Store.SEGMENT_BYTES - Files.size(segment);
      boolean left = kinds.length() < segments.size() - 1;
      kinds.append(room == 0 ? 'F' : left && room > 2 * Kill9Store.LARGE_RECORD_BYTES ? 'E' : 'G');
    }
    return kinds.toString();
  }

  /** Returns the first index of a segment; Long.MAX_VALUE for any other file. */
  private static long firstIndex(Path file) {
    Matcher name = Pattern.compile("\\d+-(\\d+)\\.log").matcher(file.getFileName().toString());
    return name.matches() ? Long.parseLong(name.group(1)) : Long.MAX_VALUE;
  }

  @Test
  void storeThatAcknowledgesTooEarlyIsDetected() throws IOException, InterruptedException {
    Trial result = Kill9Experiment.run(Kill9Store.FORGETFUL, directory.resolve("forgetful"), 1);
    assertThat(result.problem()).isEqualTo("lost records that were acknowledged");
  }
}
