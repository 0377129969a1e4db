package io.raftlessons.course.grading;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("release")
class GraderWarningsTest {
  /** Returns the warnings about a method whose statement is in line 2. */
  private static List<String> warnings(String statement, int release) throws IOException {
    String text = "class MyRaft { void run(java.util.List<Object> log) {\n" + statement + "\n} }";
    return NewerJava.in(List.of(new SourceFile("MyRaft.java", text)), release);
  }

  /** Java 11 stands for the grader's Java, so that this test also runs on JDK 25. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "log.stream().toList(); | without the method toList().",
        "if (log instanceof Runnable task) {} | without pattern matching in instanceof."
      })
  void lineThatNeedsANewerJavaIsNamedWithItsFeature(String statement, String change)
      throws IOException {
    assertThat(warnings(statement, 11))
        .singleElement()
        .asString()
        .contains("MyRaft.java:2 ", "Java 11")
        .endsWith(change);
  }

  @Test
  void codeOfTheOlderJavaGetsNoWarningAlthoughItUsesARareLibrary() throws IOException {
    assertThat(warnings("org.assertj.core.api.Assertions.assertThat(log);", 11)).isEmpty();
  }

  @Test
  void fileThatIsTooLargeForTheGraderGetsAWarning(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("MyRaft.java");
    Files.writeString(file, "class MyRaft {}" + " ".repeat(SourceFile.MAX_BYTES));
    assertThat(GraderWarnings.ofTest(file, Lesson.current()))
        .singleElement()
        .asString()
        .contains("1 MiB");
  }

  @Test
  void runGetsAWarningFromHalfOfTheGradersTimeLimitOn() {
    assertThat(GraderWarnings.ofTime(Duration.ofSeconds(149))).isEmpty();
    assertThat(GraderWarnings.ofTime(Duration.ofSeconds(150))).hasSize(1);
  }
}
