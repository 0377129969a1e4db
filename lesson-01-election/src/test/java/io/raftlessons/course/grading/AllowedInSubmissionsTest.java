package io.raftlessons.course.grading;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.compiler.MutantCompiler;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AllowedInSubmissionsTest {
  @ParameterizedTest
  @CsvSource({
    "file:/target/test-classes/A.class, true",
    "file:/target/classes/A.class, false",
    "jar:file:/target/lesson-01-election-0.8.0-tests.jar!/A.class, true",
    "jar:file:/target/lab/classes-1/lesson-01-election-target-test-classes.jar!/A.class, true",
    "jar:file:/target/lab/classes-1/lesson-01-election-target-classes.jar!/A.class, false",
  })
  void classesOfTestsAreRecognizedInTheBuildsOfMavenAndLab(String url, boolean isTest) {
    assertThat(AllowedInSubmissions.isInTests(url)).isEqualTo(isTest);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "switch (message) { case Vote(int term) when term > 0 -> {} default -> {} }",
        "switch (message) { case Vote _ -> {} case Signal.STOP -> {} }",
        "switch ((Signal) message) { case STOP -> {} case Signal _ -> {} }",
        "IO.println(message);",
        "java.util.stream.Gatherers.windowFixed(2);"
      })
  void harmlessFeatureOfJava25IsAllowed(String statement) throws IOException {
    assertThat(refusedIn(statement)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "IO.readln(); | java.lang.IO.readln",
        "ScopedValue.newInstance(); | java.lang.ScopedValue",
        "java.util.stream.Gatherers.mapConcurrent(2, x -> x); | java.util.stream.Gatherers.mapConcurrent"
      })
  void featureOfJava25ForInputOrThreadsIsRefused(String statement, String name) throws IOException {
    assertThat(refusedIn(statement)).containsExactly(name);
  }

  private static List<String> refusedIn(String statement) throws IOException {
    String source =
        """
        class My {
          sealed interface Message {}
          record Vote(int term) implements Message {}
          enum Signal implements Message { STOP }
          void receive(Message message) { %s }
        }
        """
            .formatted(statement);
    try (MutantCompiler compiler = new MutantCompiler(_ -> false)) {
      Map<String, byte[]> classes =
          compiler.compile(Map.of("My.java", source), DoesNotCompileException::new);
      return classes.values().stream()
          .flatMap(type -> AllowedInSubmissions.PARTS.refused(type, classes.keySet()).stream())
          .toList();
    }
  }
}
