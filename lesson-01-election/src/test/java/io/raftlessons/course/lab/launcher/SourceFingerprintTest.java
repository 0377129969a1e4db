package io.raftlessons.course.lab.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceFingerprintTest {
  @TempDir Path root;

  @BeforeEach
  void createLessons() throws IOException {
    for (int lesson = 1; lesson <= 3; lesson++) {
      write("lesson-0" + lesson + "/pom.xml");
      write("lesson-0" + lesson + "/src/Old.java");
    }
  }

  private Path write(String path) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, path);
  }

  private String ofLesson2() throws IOException {
    return SourceFingerprint.of(root.resolve("lesson-02"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pom.xml",
        "lesson-01/src/course/A.java",
        "lesson-02/src/test/scripts/a.script",
        "lesson-02/src/course/A.java"
      })
  void addedOlderAndDeletedSourcesChangeTheFingerprint(String path) throws IOException {
    String before = ofLesson2();
    Path file = write(path);
    String added = ofLesson2();
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
    String older = ofLesson2();
    Files.delete(file);
    assertThat(added).isNotEqualTo(before);
    assertThat(older).isNotEqualTo(added).isNotEqualTo(ofLesson2());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lesson-01/src/exercise/java/My.java",
        "lesson-02/src/.A.java.swp",
        "lesson-02/src/A.java~",
        "lesson-02/target/A.class",
        "lesson-03/src/A.java"
      })
  void exercisesTemporaryFilesAndLaterLessonsDoNotCount(String path) throws IOException {
    String before = ofLesson2();
    write(path);
    assertThat(ofLesson2()).isEqualTo(before);
  }
}
