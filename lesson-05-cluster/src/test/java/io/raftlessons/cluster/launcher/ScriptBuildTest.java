package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the script {@code cluster} in a fresh clone. Shell scripts replace Maven and Java. */
class ScriptBuildTest {
  private static final String MAVEN =
      """
      [ "$1" != -v ] || exit 0
      echo "$*" >> builds
      echo "[INFO] Building $3 0.1.0 [2/6]"
      echo "[INFO] Compiling 12 source files with javac"
      course=lesson-01-election/target/test-classes/io/raftlessons/course
      case "$*" in
        *package*) mkdir -p $3/target && touch $3/target/$3.jar ;;
        *test-compile*) mkdir -p $course && touch $course/Todo.class ;;
      esac
      """;

  private static final String SOURCE = "lesson-05-cluster/src/compat/Old.java";

  private Path root;

  @BeforeEach
  void makeClone(@TempDir Path directory) throws IOException {
    root = directory.resolve("my lessons");
    write("lesson-05-cluster/cluster", Files.readString(Path.of("cluster")));
    write("mvnw", MAVEN);
    write("jdk/release", "JAVA_VERSION=\"17\"\n");
    assertThat(write("jdk/bin/java", "#!/bin/sh\necho started\n").toFile().setExecutable(true))
        .isTrue();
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

  @ParameterizedTest
  @ValueSource(strings = {"--mine", "--mine=1,2", "@arguments"})
  void optionMineBuildsTheCourseOnce(String option) throws Exception {
    write("arguments", "--detach --mine");
    cluster(0, "up");
    assertThat(cluster(0, "up", option)).contains("lesson-01-election").endsWith("started\n");
    assertThat(cluster(0, "up", option)).isEqualTo("started\n");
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
    write("lesson-05-cluster/target/lesson-05-cluster.jar", "built with ./mvnw package");
    assertThat(cluster(0, "up")).isEqualTo("started\n");
  }

  private Path write(String path, String text) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  /** Runs the script, checks its exit code, and returns its output. */
  private String cluster(int exitCode, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", "lesson-05-cluster/cluster"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", root.resolve("jdk").toString());
    builder.environment().remove("MVN");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }
}
