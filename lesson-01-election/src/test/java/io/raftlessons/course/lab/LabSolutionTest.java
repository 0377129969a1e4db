package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.testrun.TestTimeLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command {@code ./lab solution}. */
@Tag("slow")
@Tag("release")
class LabSolutionTest {
  @TempDir Path directory;

  /** Runs the command in another JVM, because a thread in an endless loop cannot be stopped. */
  @Test
  void solutionReportsAnEndlessLoop() throws IOException, InterruptedException {
    StudentPart part = StudentPart.of(Lesson.current()).get(0);
    String solved = Starter.solved(part, exercise -> true);
    String right = "    return lastLogTerm >";
    assertThat(solved).containsOnlyOnce(right);
    Path file = directory.resolve(part.file());
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, solved.replace(right, "    while (lastLogTerm >= 0) {}\n" + right));
    Process lab =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dtest.seconds=2",
                "-Draft.exercises=" + directory,
                "-cp",
                MutantCompiler.classPath(),
                Lab.class.getName(),
                "solution",
                "1.5")
            .redirectErrorStream(true)
            .start();

    assertThat(new String(lab.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("1.5 is not right yet.", TestTimeLimit.GIVEN_UP, "--now");
    assertThat(lab.waitFor()).isEqualTo(1);
  }
}
