package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedFilesTest {
  @TempDir Path lesson;
  private Path mine;
  private Path reference;

  @BeforeEach
  void writeFiles() throws IOException {
    mine = write("src/exercise/java/My.java");
    reference = write("src/main/java/Reference.java");
  }

  private Path write(String name) throws IOException {
    Path file = lesson.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, "");
  }

  @Test
  void savedExerciseEndsTheWaitEachTime() throws Exception {
    SavedFiles files = new SavedFiles(new Lesson(lesson));
    for (int save = 1; save <= 2; save++) {
      Files.setLastModifiedTime(mine, FileTime.fromMillis(save));
      assertThat(files.await()).as("only exercises have changed").isTrue();
    }
  }

  @Test
  void changeOutsideOfTheExercisesIsDistinguished() throws Exception {
    SavedFiles files = new SavedFiles(new Lesson(lesson));
    Files.setLastModifiedTime(reference, FileTime.fromMillis(1));
    assertThat(files.await()).as("only exercises have changed").isFalse();
  }

  @Test
  void saveAfterTheDeletionOfCompiledClassesNeedsABuild() throws Exception {
    Files.writeString(write("target/lab/build-results.txt"), "target/test-classes");
    Path classes = Files.createDirectories(lesson.resolve("target/test-classes"));
    SavedFiles files = new SavedFiles(new Lesson(lesson));
    Files.delete(classes);
    Files.setLastModifiedTime(mine, FileTime.fromMillis(1));
    assertThat(files.await()).as("only exercises have changed").isFalse();
  }

  @Test
  void temporaryFileOfAnEditorDoesNotCount() throws Exception {
    SavedFiles files = new SavedFiles(new Lesson(lesson));
    write("src/exercise/java/.My.java.swp");
    write("src/main/java/Reference.java~");
    Files.setLastModifiedTime(mine, FileTime.fromMillis(1));
    assertThat(files.await()).as("only exercises have changed").isTrue();
  }

  @Test
  void newFileCountsAsSaved() throws Exception {
    SavedFiles files = new SavedFiles(new Lesson(lesson));
    write("src/exercise/java/MyTest.java");
    assertThat(files.await()).as("only exercises have changed").isTrue();
  }
}
