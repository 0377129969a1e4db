package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.compiler.MutantCompiler;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./lab raft run --reference} of lessons 4 and 5 with real processes. */
@Tag("slow")
@Tag("cluster")
class FinaleTest {
  /** The data of {@code ./lab raft run --reference} in version 0.8. */
  static final Path VERSION_0_8 = Path.of("src/test/resources/emptypage/run-0.8");

  static final String OLD_OBJECT = "snapshot-0000000004";

  private static final Path OUR_STORE =
      Path.of("src/main/java/io/raftlessons/emptypage/lesson5/PlainStore.java");

  /** Our ingress, except that it reports a timeout as "not done". */
  private static final String WRONG_INGRESS =
      """
      package io.raftlessons.emptypage.lesson5;
      import io.raftlessons.emptypage.ingress.Ingress;
      class MyIngress implements Ingress {
        final Ingress ours;
        MyIngress(int me, int servers, IngressOutside outside) {
          ours = new PlainIngress(me, servers, new IngressOutside() {
            public int newClient() { return outside.newClient(); }
            public int clientOf(String key) { return outside.clientOf(key); }
            public void send(Attempt attempt) { outside.send(attempt); }
            public void done(int call, String value) { outside.done(call, value); }
            public void notDone(int call) { outside.notDone(call); }
            public void unknown(int call) { outside.notDone(call); }
          });
        }
        public void call(Call call) { ours.call(call); }
        public void tick() { ours.tick(); }
        public void answered(Attempt attempt, String value) { ours.answered(attempt, value); }
        public void refused(Attempt attempt, int leader) { ours.refused(attempt, leader); }
      }
      """;

  /** An archive that reads only the first page of a list, and so restores the oldest snapshot. */
  private static final String WRONG_ARCHIVE =
      """
      package io.raftlessons.emptypage.lesson5;
      import io.raftlessons.emptypage.archive.*;
      import java.io.IOException;
      import java.util.*;
      record MyArchive(Bucket bucket) implements Archive {
        public void publish(Snapshot snapshot) throws IOException {
          bucket.put("" + (1_000_000 + snapshot.index()), snapshot.state());
        }
        public Optional<Snapshot> restore() throws IOException {
          String name = Collections.max(bucket.list("", ""));
          return bucket.get(name).map(state -> new Snapshot(Integer.parseInt(name) - 1_000_000, state));
        }
      }
      """;

  private final Path root;

  FinaleTest(@TempDir Path root) {
    this.root = root;
  }

  /**
   * Types the commands, and returns what the console has printed. Each put and get is typed twice,
   * because a request can time out during an election on a busy machine.
   */
  private String run(int lesson, String... commands) throws Exception {
    return run(new RunCommand(lesson, List.of("--reference", "--port", "0")), Map.of(), commands);
  }

  private String run(RunCommand command, Map<String, byte[]> classes, String... commands)
      throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    String typed = String.join("\n", commands).replaceAll("(?m)^(put|get) .*$", "$0\n$0");
    BufferedReader in = new BufferedReader(new StringReader(typed + "\nquit\n"));
    boolean started = command.run(() -> classes, root, in, new PrintStream(printed, true, UTF_8));
    assertThat(started).as("%s", printed).isTrue();
    return printed.toString(UTF_8);
  }

  /** At the end only the restarted and the added server can form a majority. */
  @Test
  @Tag("release")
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
    assertThat(
            run(5, "put color blue", "bench 8", "chaos 1", "append color ish", "wipe", "get color"))
        .containsSubsequence(
            "entries in each save of the leader",
            "was killed",
            "was cut off",
            "was killed",
            "Calls through the ingress",
            "PASSED",
            "directories were deleted",
            "comes back from the snapshot in S3",
            "answers: blueish");
  }

  @Test
  @Tag("release")
  void chaosFindsAStaleReadEvenIfItsTimeEndsBeforeTheFirstCut() throws Exception {
    String store =
        Files.readString(OUR_STORE)
            .replace("PlainStore", "MyStore")
            .replace("outside.read(lastRead);", "readable(lastRead);");
    Map<String, byte[]> classes;
    try (MutantCompiler compiler = new MutantCompiler(entry -> true)) {
      classes =
          compiler.compile(
              Map.of("io/raftlessons/emptypage/lesson5/MyStore.java", store),
              IllegalStateException::new);
    }
    assertThat(run(new RunCommand(5, List.of("--port", "0")), classes, "chaos 1"))
        .containsSubsequence("was cut off", "FAILED", "a read is stale")
        .doesNotContain("PASSED");
  }

  @Test
  void oldDirectoriesOpenAndWrongIngressAndArchiveShowTheirHarm() throws Exception {
    Path data = root.resolve("our-store");
    try (Stream<Path> files = Files.walk(VERSION_0_8.resolve("reference"))) {
      for (Path file : files.toList()) {
        Files.copy(file, data.resolve(VERSION_0_8.resolve("reference").relativize(file)));
      }
    }
    Path objects = Files.createDirectories(root.resolve("bucket-our-store/objects/my-raft"));
    Files.copy(VERSION_0_8.resolve(OLD_OBJECT), objects.resolve(OLD_OBJECT));
    // The archive has published that snapshot too, so the snapshot of the wipe is its second one.
    Files.copy(VERSION_0_8.resolve(OLD_OBJECT), objects.resolve("archive-1-1000004"));
    Files.createFile(objects.resolve("confirmed-0000000001-MyArchive-0000000004"));
    Map<String, byte[]> classes;
    try (MutantCompiler compiler = new MutantCompiler(entry -> true)) {
      String folder = "io/raftlessons/emptypage/lesson5/";
      classes =
          compiler.compile(
              Map.of(
                  folder + "MyIngress.java",
                  WRONG_INGRESS,
                  folder + "MyArchive.java",
                  WRONG_ARCHIVE),
              IllegalStateException::new);
    }
    RunCommand command = new RunCommand(5, List.of("--port", "0"));
    assertThat(run(command, classes, "get size", "wipe", "get size", "chaos 1"))
        .containsSubsequence(
            "Yours: MyIngress and MyArchive",
            "PlainRaft, PlainStore, PlainNetwork, PlainStorage and PlainSnapshotFile",
            "has a snapshot up to index",
            "answers: big",
            "FAILED: MyArchive has confirmed",
            "size has no value",
            "appends u1 and is told \"not done\"",
            "u1 has taken effect");
  }
}
