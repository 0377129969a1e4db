package io.raftlessons.course.lab.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LessonSuiteTest {
  private static final String NONE = "[INFO] Tests run: 0, Failures: 0, Errors: 0, Skipped: 0";
  private static final String NINE = "[INFO] Tests run: 9, Failures: 0, Errors: 0, Skipped: 1";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final LessonSuite suite;

  LessonSuiteTest(@TempDir Path lesson) {
    suite = new LessonSuite(lesson, List.of(), new PrintStream(out, true, UTF_8));
  }

  @Test
  void reportSaysWhoseCodeRanAndEndsWithTheCount() throws IOException {
    String ofOneClass = NINE + ", Time elapsed: 1 s";

    assertThat(suite.report(true, List.of(NONE, ofOneClass, NINE), List.of())).isTrue();
    assertThat(out.toString(UTF_8).lines())
        .endsWith(LessonSuite.WHOSE_CODE, "Tests: 8 passed, 0 failed, 1 skipped.");
  }

  @Test
  void runFailsIfMavenFailsOrATestFailsOrNoTestRuns() throws IOException {
    String failures = "[ERROR] Tests run: 9, Failures: 1, Errors: 2, Skipped: 0";

    assertThat(suite.report(false, List.of(NINE), List.of())).isFalse();
    assertThat(suite.report(true, List.of(failures), List.of())).isFalse();
    assertThat(suite.report(true, List.of(NONE), List.of())).isFalse();
  }
}
