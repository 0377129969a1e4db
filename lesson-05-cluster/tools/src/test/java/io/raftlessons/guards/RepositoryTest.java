package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepositoryTest {

  @Test
  void productLocationsCoverAllLessons() throws IOException {
    Set<String> directories = new TreeSet<>();
    Lesson.all().forEach(lesson -> directories.add(lesson.name()));
    Set<String> found = new TreeSet<>();
    for (Path location : Repository.productLocations()) {
      found.add(Repository.lessonOf(location.toUri().toString()));
    }
    assertThat(found).isEqualTo(directories).hasSizeGreaterThanOrEqualTo(3);
  }

  @Test
  void everyLessonHasTheSameFiveFolders() throws IOException {
    Optional<List<String>> committed = CommittedFiles.in(Repository.root());
    assumeTrue(committed.isPresent(), "git cannot list the files of this copy");
    List<String> files = committed.orElseThrow();
    for (Lesson lesson : Lesson.all()) {
      List<String> folders =
          new ArrayList<>(List.of("course", "exercise", "hints", "main", "test"));
      if (lesson.number().equals("5")) {
        folders.add("dist");
      }
      assertThat(
              files.stream()
                  .filter(file -> file.startsWith(lesson.name() + "/src/"))
                  .map(file -> file.split("/")[2])
                  .distinct())
          .as("the folders in %s/src", lesson.name())
          .containsExactlyInAnyOrderElementsOf(folders);
    }
  }

  @Test
  void lessonsAreOnlyTheModulesOfTheBuild(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("pom.xml"), "<module>lesson-01-election</module>");
    Path lesson = Files.createDirectory(root.resolve("lesson-01-election"));
    Files.createDirectory(root.resolve("lesson-01-submissions"));
    Files.createFile(root.resolve("lesson-01-election.zip"));
    assertThat(Lesson.in(root)).containsExactly(new Lesson(lesson));
  }

  @Test
  void hiddenFilesOfEditorsAreNeitherSourcesNorBugs(@TempDir Path lesson) throws IOException {
    Path sources = Files.createDirectories(lesson.resolve("src/main/java"));
    Path source = Files.createFile(sources.resolve("Log.java"));
    Files.createFile(sources.resolve(".#Log.java"));
    Files.createFile(Files.createDirectories(lesson.resolve("src/test/bugs")).resolve("._E01.bug"));
    assertThat(new Lesson(lesson).javaFiles()).containsExactly(source);
    assertThat(new Lesson(lesson).bugs()).isEmpty();
  }

  @Test
  void lessonOfAClassIsTheLastLessonInItsPath() {
    for (String path :
        Arrays.asList(
            "file:/x/lesson-09-other/target/y/lesson-01-election/target/classes/A.class",
            "jar:file:/x/lesson-01-election/target/lesson-01-election-0.1.0.jar!/A.class")) {
      assertThat(Repository.lessonOf(path)).isEqualTo("lesson-01-election");
    }
  }
}
