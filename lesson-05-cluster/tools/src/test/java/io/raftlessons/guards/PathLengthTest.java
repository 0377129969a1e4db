package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Windows limits a path to 260 characters, including the directory of the clone. */
class PathLengthTest {
  private static final int LIMIT = 130;

  /** Without git, the test checks only the sources of the lessons. */
  @Test
  void committedPathsAreShortEnoughForWindows() throws IOException {
    Path root = Repository.root();
    List<String> sources = new ArrayList<>();
    for (Lesson lesson : Lesson.all()) {
      lesson.javaFiles().forEach(file -> sources.add(root.relativize(file).toString()));
    }
    assertThat(CommittedFiles.in(root).orElse(sources))
        .isNotEmpty()
        .filteredOn(path -> path.length() >= LIMIT)
        .as("paths with %s characters or more: shorten them", LIMIT)
        .isEmpty();
  }
}
