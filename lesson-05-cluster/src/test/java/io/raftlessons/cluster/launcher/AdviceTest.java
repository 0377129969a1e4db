package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads the messages in the sources of this lesson. */
class AdviceTest {
  private static final Pattern DELETION =
      Pattern.compile(
          "\"[^\"\n]*\\b(delete|empty|erase|wipe) (its|the|this|their) "
              + "(\\w+ )?(cluster|data|directory|disk|node)\\b[^\"\n]*\"",
          Pattern.CASE_INSENSITIVE);

  /**
   * A message is written before it is known whether a majority has the data. So it may advise to
   * move a directory away or to run 'cluster remove', which needs a majority, but not to delete.
   */
  @Test
  void noMessageAdvisesToDeleteTheDataOfANode() throws IOException {
    try (Stream<Path> sources =
        Stream.of(Path.of("src/main"), Path.of("src/course"), Path.of("deploy"))) {
      assertThat(sources.flatMap(AdviceTest::deletions)).isEmpty();
    }
  }

  private static Stream<String> deletions(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(Files::isRegularFile)
          .flatMap(file -> DELETION.matcher(read(file)).results().map(MatchResult::group))
          .toList()
          .stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
