package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.FileTrees;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script {@code cluster} in a fresh clone. Shell scripts replace Maven and Java. */
class ScriptBuildTest {
  private static final String MAVEN =
      """
      [ "$1" != -v ] || exit 0
      echo "$*" >> builds
      echo "[INFO] Building $3 0.1.0 [2/6]"
      echo "[INFO] Compiling 12 source files with javac"
      case "$*" in
        *package*)
          mkdir -p $3/target/lib
          grep -qs damaged $3/target/$3.jar || cat $3/src/main/* > $3/target/$3.jar || true ;;
      esac
      """;

  /** With --hold, runs until its input ends, and then prints its jar as a late class load would. */
  private static final String JAVA =
      """
      #!/bin/sh
      for word; do
        case $word in *.jar) jar=$word ;; esac
      done
      case "$*" in
        *JarCheck*) ! grep -q damaged "$jar" ;;
        *--hold) echo started; read -r line; cat "$jar" ;;
        *) echo started ;;
      esac
      """;

  private static final String JAR = "lesson-05-cluster/target/lesson-05-cluster.jar";
  private static final String SOURCE = "lesson-05-cluster/src/main/Old.java";

  private Path root;

  @BeforeEach
  void makeClone(@TempDir Path directory) throws IOException {
    root = directory.resolve("my lessons");
    for (String script :
        List.of(
            "lesson-05-cluster/cluster",
            "lesson-05-cluster/src/dist/source-tree.sh",
            ".mvn/build.sh")) {
      write(script, Files.readString(Path.of("..", script)));
    }
    write("jdk/bin/javac", "");
    write("mvnw", MAVEN);
    write("jdk/release", "JAVA_VERSION=\"25\"\n");
    assertThat(write("jdk/bin/java", JAVA).toFile().setExecutable(true)).isTrue();
  }

  @Test
  void firstStartShowsProgressAndBuildsNoTests() throws Exception {
    assertThat(cluster(0, "up").lines())
        .containsExactly(
            "building (first time only) ...",
            "  lesson-05-cluster",
            "    compiling 12 files",
            "started");
    assertThat(cluster(0, "up")).isEqualTo("started\n");
    assertThat(root.resolve("builds")).content().hasLineCount(1).contains("-Dmaven.test.skip");
  }

  @Test
  void buildThatFailsAfterWritingTheJarShowsItsErrorAndIsRepeated() throws Exception {
    write("mvnw", MAVEN + "echo '[ERROR] cannot copy the libraries'; exit 1");
    assertThat(cluster(1, "up")).contains("cannot copy the libraries").doesNotContain("started");

    write("mvnw", MAVEN);
    assertThat(cluster(0, "up")).startsWith("building (the last build did not finish)");
  }

  @Test
  void sourceWithATimeInTheFutureIsBuiltOnlyOnce() throws Exception {
    Files.setLastModifiedTime(write(SOURCE, "a"), FileTime.from(Instant.now().plusSeconds(7200)));
    cluster(0, "up");
    assertThat(cluster(0, "status")).isEqualTo("started\n");
  }

  @Test
  void sourceThatIsReplacedByAnOlderFileOrDeletedIsBuiltAgain() throws Exception {
    write(SOURCE, "a");
    cluster(0, "up");
    Files.setLastModifiedTime(write(SOURCE, "b"), FileTime.fromMillis(0));
    assertThat(cluster(0, "up")).startsWith("building (sources have changed)");
    Files.delete(root.resolve(SOURCE));
    assertThat(cluster(0, "up")).startsWith("building (sources have changed)");
  }

  @Test
  void jarThatTheUserHasBuiltAfterAnEditIsNotBuiltAgain() throws Exception {
    cluster(0, "up");
    write(SOURCE, "a");
    write(JAR, "built with ./mvnw package");
    assertThat(cluster(0, "up")).isEqualTo("started\n");
  }

  @Test
  void runningClusterKeepsItsJarThroughABuildAndACleanAndItsCopyIsDeletedAfterwards()
      throws Exception {
    write(SOURCE, "first");
    Process running = start("up", "--hold");
    awaitLine(running, "started");

    write(SOURCE, "second");
    assertThat(cluster(0, "up")).startsWith("building (sources have changed)");
    FileTrees.delete(root.resolve("lesson-05-cluster/target"));

    assertThat(finish(running)).containsExactly("first");
    cluster(0, "up");
    assertThat(root.resolve("lesson-05-cluster/.programs").toFile().listFiles(File::isDirectory))
        .hasSize(1);
  }

  @Test
  void commandForARunningClusterBuildsNothingAndSaysThatSourcesAreNewer() throws Exception {
    Process running = start("up", "--hold");
    awaitLine(running, "started");
    assertThat(cluster(0, "status")).isEqualTo("started\n");

    write(SOURCE, "edited");
    assertThat(cluster(0, "status"))
        .startsWith("note: the sources are newer")
        .endsWith("started\n");
    assertThat(root.resolve("builds")).content().hasLineCount(1);
    finish(running);
  }

  @Test
  void outputOfAnInterruptedBuildIsDiscardedButDataStays() throws Exception {
    write("mvnw", "[ \"$1\" = -v ]");
    cluster(1, "up");
    Path halfWritten = write("lesson-01-election/target/classes/Half.class", "");
    Path data = write("lesson-05-cluster/target/raft-run/log", "entries");

    write("mvnw", MAVEN);
    cluster(0, "up");
    assertThat(halfWritten).doesNotExist();
    assertThat(data).exists();
  }

  @Test
  void jarThatAnotherBuildHasDamagedIsBuiltAgain() throws Exception {
    write(SOURCE, "whole");
    cluster(0, "up");
    write(JAR, "damaged");

    assertThat(cluster(0, "up")).startsWith("building (a jar is damaged or missing)");
    assertThat(root.resolve(JAR)).hasContent("whole");
  }

  @Test
  void secondCallSaysThatItWaitsForTheBuildOfTheFirst() throws Exception {
    write("mvnw", MAVEN + "cat");
    Process first = start("up");
    awaitLine(first, "    compiling");
    Process second = start("status");
    second.getOutputStream().close();
    awaitLine(second, "waiting: process " + first.pid());

    assertThat(finish(first)).containsExactly("started");
    assertThat(finish(second)).containsExactly("started");
  }

  @Test
  void buildThatFailsWithAJreNamesTheMissingCompiler() throws Exception {
    Files.delete(root.resolve("jdk/bin/javac"));
    write("mvnw", MAVEN + "echo '[ERROR] release version 25 not supported'; exit 1");

    assertThat(cluster(1, "up")).contains("is a JRE").doesNotContain("release version");
  }

  private static void awaitLine(Process process, String start) {
    assertThat(process.inputReader(UTF_8).lines().anyMatch(line -> line.startsWith(start)))
        .as("a line starts with '%s'", start)
        .isTrue();
  }

  /** Ends the input of a process, and returns the rest of its output. */
  private static List<String> finish(Process process) throws Exception {
    process.getOutputStream().close();
    List<String> lines = process.inputReader(UTF_8).lines().toList();
    assertThat(process.waitFor()).as("%s", lines).isZero();
    return lines;
  }

  private Path write(String path, String text) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  private Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("sh", "lesson-05-cluster/cluster"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", root.resolve("jdk").toString());
    builder.environment().remove("MVN");
    return builder.start();
  }

  /** Runs the script, checks its exit code, and returns its output. */
  private String cluster(int exitCode, String... arguments) throws Exception {
    Process process = start(arguments);
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }
}
