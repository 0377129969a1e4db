package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.bucket.S3Bucket;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./lab raft run --reference} of lessons 4 and 5 with real processes. */
@Tag("slow")
class FinaleTest {
  private final Path root;

  FinaleTest(@TempDir Path root) {
    this.root = root;
  }

  /**
   * Types the commands, and returns what the console has printed. Each put and get is typed twice,
   * because a request can time out during an election on a busy machine.
   */
  private String run(int lesson, String... commands) throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    String typed = String.join("\n", commands).replaceAll("(?m)^(put|get) .*$", "$0\n$0");
    BufferedReader in = new BufferedReader(new StringReader(typed + "\nquit\n"));
    boolean started =
        new RunCommand(lesson, List.of("--reference", "--port", "0"))
            .run(Map::of, root, in, new PrintStream(printed, true, UTF_8));
    assertThat(started).as("%s", printed).isTrue();
    return printed.toString(UTF_8);
  }

  /** At the end only the restarted and the added server can form a majority. */
  @Test
  void restartedAndAddedServersCatchUpFromSnapshotsAndCommit() throws Exception {
    assertThat(run(4, "kill s0", "fill 110", "start", "add", "remove s1", "kill s2", "get key7"))
        .contains("s0 has caught up from a snapshot", "s3 has caught up from a snapshot")
        .containsSubsequence(
            "Wrote 110 values",
            "The voters are s0, s1, s2, s3",
            "The voters are s0, s2, s3",
            "s1 keeps running",
            "s0 answers: value7");
  }

  @Test
  void writesSurviveChaosAndTheLossOfAllDirectories() throws Exception {
    assertThat(run(5, "put color blue", "chaos 1", "append color ish", "wipe", "get color"))
        .containsSubsequence(
            "was killed",
            "PASSED",
            "directories were deleted",
            "comes back from the snapshot in S3",
            "answers: blueish");
  }

  @Test
  void olderSnapshotDoesNotReplaceANewerOne() throws Exception {
    Path relative = Path.of("").toAbsolutePath().relativize(root); // as in ./lab raft run
    try (SnapshotBucket bucket = new S3Bucket.Starter().start(relative)) {
      bucket.put(1_000, "newer");
      bucket.put(999, "older");
      assertThat(bucket.newest()).contains("newer");
      bucket.clear();
      assertThat(bucket.newest()).isEmpty();
    }
  }
}
