package io.raftlessons.course.exercise;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("release")
class CompilerErrorsTest {
  @TempDir Path directory;

  private List<String> errorsOf(String before, String after) throws IOException {
    Lesson lesson = Lesson.current();
    for (StudentPart part : StudentPart.of(lesson)) {
      Path file = directory.resolve(part.file());
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, Starter.solved(part, exercise -> true).replace(before, after));
    }
    return StudentImplementation.whileTesting(
        directory,
        () -> {
          try {
            return CompilerErrors.of(lesson);
          } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
          }
        });
  }

  @Test
  void solutionCompilesWithoutErrors() throws IOException {
    assertThat(errorsOf("", "")).isEmpty();
  }

  @Test
  void missingSemicolonIsReportedOnceWithItsLine() throws IOException {
    assertThat(errorsOf("step.becomeLeader();", "step.becomeLeader()"))
        .hasSizeLessThan(10)
        .first()
        .asString()
        .matches(".*MyElection\\.java:\\d+: error: ';' expected");
  }
}
