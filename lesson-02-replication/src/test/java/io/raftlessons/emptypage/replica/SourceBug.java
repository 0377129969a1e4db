package io.raftlessons.emptypage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.testrun.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Compiles a known bug into one class of the current module, and runs a test with that class. */
public final class SourceBug {
  private SourceBug() {}

  public static void assertFails(String test, String type, String find, String replace)
      throws IOException {
    Path file = Path.of("src/main/java/io/raftlessons", type + ".java");
    String source = Files.readString(file);
    assertThat(source).containsOnlyOnce(find);
    try (MutantCompiler compiler = new MutantCompiler()) {
      var classes =
          compiler.compile(
              Map.of(file.getFileName().toString(), source.replace(find, replace)),
              IllegalStateException::new);
      ClassLoader loader = new MutantLoader(classes, SourceBug.class.getClassLoader());
      assertThat(TestRun.of(test, loader).grade().why()).containsIgnoringCase("expect");
    }
  }
}
