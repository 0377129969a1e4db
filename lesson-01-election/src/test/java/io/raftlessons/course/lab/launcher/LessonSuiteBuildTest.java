package io.raftlessons.course.lab.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./lab test} in a clone that has the real POMs and launcher, but only four tests. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LessonSuiteBuildTest {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final String FIRST = "lesson-01-election";
  private static final String SECOND = "lesson-02-replication";
  private static final String COURSE = FIRST + "/src/course/";

  /** Starts Maven outside of the clone, because no result may depend on Maven's directory. */
  private static final String WRAPPER =
      """
      clone=$PWD
      cd .. && exec sh "$REAL_WRAPPER" -f "$clone/pom.xml" "$@"
      """;

  @TempDir Path clone;

  @Test
  void bareLabTestRunsOurTestsOfItsLessonAndNoOthers() throws Exception {
    copyBuild();
    write(SECOND + "/src/exercise/java/CRC.java", "class CRC {}");
    writeTest(FIRST, "EarlierTest", "");
    writeTest(SECOND, "PlainTest", "");
    writeTest(SECOND, "ConstantTest", "static final int CRC = 1;");
    writeTest(SECOND, "ChecksumTest", "CRC helper;");

    Path log = clone.resolve("output");
    ProcessBuilder lab =
        new ProcessBuilder("sh", SECOND + "/lab", "test").directory(clone.toFile());
    lab.environment().put("REAL_WRAPPER", ROOT.resolve("mvnw").toString());
    int status = Processes.run(lab.redirectErrorStream(true).redirectOutput(log.toFile()));

    assertThat(new String(Files.readAllBytes(log), UTF_8))
        .contains("./lab test ChecksumTest\n")
        .endsWith("Tests: 2 passed, 0 failed, 0 skipped.\n");
    assertThat(status).isZero();
  }

  private void copyBuild() throws IOException {
    for (Path lesson : LabCommand.allLessons(ROOT.resolve(FIRST))) {
      copy(lesson.getFileName() + "/pom.xml");
    }
    copy(
        "pom.xml",
        "lesson-05-cluster/tools/pom.xml",
        ".mvn/jvm.config",
        "LICENSE",
        SECOND + "/lab");
    copy(
        COURSE + "lab",
        COURSE + "java/io/raftlessons/course/lab/launcher",
        COURSE + "java/io/raftlessons/course/testrun/OnlySelected.java",
        COURSE + "java/io/raftlessons/course/UsageException.java",
        COURSE + "resources/META-INF/services/org.junit.platform.launcher.PostDiscoveryFilter");
    write(".mvn/maven.config", "-Dprotobuf.skip");
    write("mvnw", WRAPPER);
  }

  private void copy(String... paths) throws IOException {
    for (String path : paths) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(path))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          write(ROOT.relativize(file).toString(), Files.readString(file));
        }
      }
    }
  }

  private void writeTest(String lesson, String name, String field) throws IOException {
    write(
        lesson + "/src/test/java/" + name + ".java",
        "class " + name + " { " + field + " @org.junit.jupiter.api.Test void passes() {} }");
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(clone.resolve(path).getParent());
    Files.writeString(clone.resolve(path), text);
  }
}
