package io.raftlessons.course;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Checks a page or a figure that is generated as a whole. */
public final class GeneratedFile {
  private GeneratedFile() {}

  /**
   * Fails unless a file has the given content. With {@code -Ddocs.update=true}, writes the file
   * first. The script {@code .ci/regenerate} must name each test that calls this method.
   */
  public static void assertUpToDate(Path file, String content) throws IOException {
    if (Boolean.getBoolean("docs.update")) {
      TextFile.writeString(file, content);
    }
    assertThat(file)
        .as("%s is missing or outdated. Run .ci/regenerate pages", file)
        .usingCharset(StandardCharsets.UTF_8)
        .hasContent(content);
  }
}
