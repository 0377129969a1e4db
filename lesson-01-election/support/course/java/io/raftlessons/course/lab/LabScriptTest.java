package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the script {@code lab} in a repository without classes. Two scripts replace Maven and Java:
 * the first one succeeds, and the second one prints its arguments.
 */
class LabScriptTest {
  private static final String SCRIPT = "lesson-01-election/support/course/lab/lab.sh";
  private static final String MAVEN =
      """
      #!/bin/sh
      [ "$1" != -v ] || exit 0
      for lesson in lesson-0[12]*; do
        echo "[INFO] Building $lesson 0.1.0 [2/5]"
        mkdir -p $lesson/target/lab $lesson/target/test-classes
        echo /a.jar > $lesson/target/lab/dependencies
      done
      """;
  private static final String JAVA =
      """
      #!/bin/sh
      echo "java in ${PWD##*/}:${*#*.Lab}"
      """;

  @TempDir Path directory;
  private Path root;

  private record Run(int status, String output) {}

  @BeforeEach
  void makeRepository() throws IOException {
    root = directory.resolve("my lessons");
    Path original = Lesson.current().directory().resolveSibling("");
    for (Lesson lesson : Lesson.in(original)) {
      Path copy = root.resolve(lesson.name());
      for (String sources : List.of("src/main", "src/test/java/some", "src/exercise/java")) {
        Files.createDirectories(copy.resolve(sources));
      }
      write(copy.resolve("pom.xml"), "");
    }
    for (String file : List.of(SCRIPT, "lesson-01-election/lab", "lesson-02-replication/lab")) {
      Files.createDirectories(root.resolve(file).resolveSibling(""));
      Files.copy(original.resolve(file), root.resolve(file));
    }
    write(root.resolve("pom.xml"), "");
    write(root.resolve("lesson-01-election/src/exercise/exercises.txt"), "id: 1.3\n");
    write(root.resolve("lesson-02-replication/src/exercise/exercises.txt"), "id: 2.3\n");
    write(root.resolve("mvnw"), MAVEN);
    write(root.resolve("jdk/bin/java"), JAVA);
    write(root.resolve("lesson-02-replication/src/test/bugs/R01.bug"), "");
    write(root.resolve("lesson-02-replication/src/test/scripts/figure8.script"), "");
    write(root.resolve("lesson-02-replication/src/test/java/some/CommitTest.java"), "");
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Run lab(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("./lab"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(root.resolve("lesson-01-election").toFile())
            .redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", root.resolve("jdk").toString());
    builder.environment().keySet().removeAll(List.of("DISPLAY", "WAYLAND_DISPLAY"));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Run(process.waitFor(), output);
  }

  @Test
  void mavenRunsOnlyWhenFilesOutsideOfTheExercisesChange() throws Exception {
    Path lesson = root.resolve("lesson-01-election");
    assertThat(lab().output()).startsWith("First call").contains("  lesson-01-election\n");
    assertThat(lab()).isEqualTo(new Run(0, "java in lesson-01-election:\n"));
    write(lesson.resolve("src/exercise/java/My.java"), "class My {}");
    assertThat(lab().output()).startsWith("java in");
    write(lesson.resolve("src/main/Added.java"), "");
    Files.setLastModifiedTime(lesson.resolve("src/main/Added.java"), FileTime.fromMillis(0));
    assertThat(lab().output()).startsWith("Files outside of src/exercise have changed");
    assertThat(lab().output()).startsWith("java in");
  }

  @Test
  void addressOfAPlayIsPrintedIfThereIsNoBrowser() throws Exception {
    write(
        root.resolve("jdk/bin/java"),
        "#!/bin/sh\necho 'play: http://127.0.0.1:9/?token=1'\nexit 2");
    Run run = lab("play");
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.output()).endsWith("in a browser: http://127.0.0.1:9/?token=1\n");
  }

  @Test
  void failedBuildPrintsItsErrorsAndIsRepeated() throws Exception {
    write(root.resolve("mvnw"), "#!/bin/sh\n[ \"$1\" = -v ] || { echo '[ERROR] no pom'; exit 1; }");
    for (int call = 0; call < 2; call++) {
      Run run = lab();
      assertThat(run.status()).isEqualTo(2);
      assertThat(run.output()).contains("[ERROR] no pom\nlab: Maven failed").doesNotContain("java");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1.3, lesson-01-election: 1.3",
    "2.3, lesson-02-replication: 2.3",
    "hint 2.3, lesson-02-replication: hint 2.3",
    "bug R01, lesson-02-replication: bug R01",
    "bug E99, lesson-01-election: bug E99",
    "reference CommitTest#some, lesson-02-replication: reference CommitTest#some",
    "1.3 duplicateVotesCountOnce, lesson-01-election: 1.3" + " duplicateVotesCountOnce",
    "hunt, lesson-01-election: hunt",
    "play, lesson-01-election: play",
    "play 42 --mine, lesson-01-election: play 42 --mine",
    "play --port 8000 figure8, lesson-02-replication: play --port 8000 figure8",
    "play --bug R01, lesson-02-replication: play --bug R01",
  })
  void commandRunsInTheLessonOfItsArgument(String arguments, String java) throws Exception {
    Run run = lab(arguments.split(" "));
    assertThat(run.output()).endsWith("java in " + java + "\n");
    assertThat(run.status()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "hint, name an exercise",
    "bug, name a bug",
    "trace, name a scenario",
    "reference, name a test",
  })
  void wrongCommandIsExplainedWithoutABuild(String arguments, String message) throws Exception {
    Run run = lab(arguments.split(" "));
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.output()).startsWith("lab: " + message).hasLineCount(1);
  }
}
