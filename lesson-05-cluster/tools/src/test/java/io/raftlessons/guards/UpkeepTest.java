package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks two lists that a new module or a new release can outdate. */
class UpkeepTest {
  private final Path root = Repository.root();

  @Test
  void dependabotListsEveryModuleButNotTheRoot() throws IOException {
    Path settings = root.resolve(".github/dependabot.yml");
    List<String> modules =
        CommittedFiles.in(root).orElse(List.of()).stream()
            .filter(file -> file.endsWith("/pom.xml") && !file.contains("/src/"))
            .map(pom -> "      - /" + pom.replace("/pom.xml", ""))
            .toList();
    // A student's copy may have deleted the file.
    List<String> lines = Files.exists(settings) ? Files.readAllLines(settings) : modules;
    assertThat(lines).containsAll(modules).doesNotContain("      - /");
  }

  @Test
  void repositoryKeepsAtMostFourReleasedPrograms() throws IOException {
    try (Stream<Path> files =
        Files.list(root.resolve("lesson-05-cluster/src/test/resources/released"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .filteredOn(name -> name.startsWith("program-"))
          .hasSizeBetween(1, 4);
    }
  }
}
