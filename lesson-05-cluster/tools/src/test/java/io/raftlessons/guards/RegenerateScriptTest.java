package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks the names of the tests that {@code .ci/regenerate} runs. Maven ignores an unknown name, so
 * the script would skip a renamed test without an error.
 */
class RegenerateScriptTest {
  private static final Pattern SELECTOR = Pattern.compile("(\\*?\\w+Test)(?:#(\\w+))?");
  private static final Pattern WRITES =
      Pattern.compile("GeneratedFile\\.assert|getBoolean\\(\"\\w+\\.update\"\\)");

  /** The sources of all tests and suites, by the simple names of their classes. */
  private static final Map<String, String> SOURCES = new TreeMap<>();

  private static String script = "";

  @BeforeAll
  static void read() throws IOException {
    script = Files.readString(Repository.root().resolve(".ci/regenerate"));
    for (Lesson lesson : Lesson.all()) {
      for (String directory : List.of("src", "tools/src")) {
        readTests(lesson.directory().resolve(directory));
      }
    }
  }

  private static void readTests(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (var files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        String name = String.valueOf(file.getFileName());
        if (name.matches(".*(Test|Suite)\\.java")) {
          SOURCES.merge(name.replace(".java", ""), TextFile.readString(file), String::concat);
        }
      }
    }
  }

  @Test
  void scriptNamesOnlyExistingTests() {
    List<MatchResult> selectors = SELECTOR.matcher(script).results().toList();
    assertThat(selectors).isNotEmpty();
    assertThat(selectors.stream().filter(one -> !exists(one)).map(MatchResult::group)).isEmpty();
  }

  private static boolean exists(MatchResult selector) {
    String type = selector.group(1).replace("*", ".*");
    String method = selector.group(2) == null ? "" : "void " + selector.group(2) + "(";
    return SOURCES.keySet().stream().anyMatch(name -> name.matches(type))
        && SOURCES.values().stream().anyMatch(source -> source.contains(method));
  }

  @Test
  void scriptNamesEveryTestThatWritesAGeneratedFile() {
    List<String> writers =
        SOURCES.entrySet().stream()
            .filter(
                test -> test.getKey().endsWith("Test") && WRITES.matcher(test.getValue()).find())
            .map(Map.Entry::getKey)
            .toList();
    assertThat(writers).contains("DocsTest");
    assertThat(script).contains(writers);
  }
}
