package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which files and lessons the grader's image has, without building that image. */
@Tag("slow")
class GraderImageTest {
  private static final Path ROOT = Repository.root();

  /** Matches the files that Maven reads before it grades. Only the package needs src/dist. */
  private static final String BUILD_FILE =
      "pom\\.xml|\\.mvn/.*|lesson-[^/]*/(pom\\.xml|tools/pom\\.xml|src/(?!dist/).*)";

  private final List<String> rules =
      Files.readAllLines(ROOT.resolve(".dockerignore")).stream()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();

  GraderImageTest() throws IOException {}

  @ParameterizedTest
  @ValueSource(
      strings = {
        ".git/config",
        ".env",
        ".mvn/settings.xml",
        "submissions/ada/MyRaft.java",
        "week 3/ada.zip",
        "grades/ada.txt",
        "lesson-01-election-ada/src/exercise/java/MyRaft.java",
        "lesson-01-election/submissions/ada/MyRaft.java",
        "lesson-01-election/src/submissions/ada/MyRaft.java",
        "lesson-01-election/src/test/roster.csv",
        "lesson-01-election/target/grades/ada.txt",
        "lesson-02-replication/earlier-work/1/MyRaft.java",
        "lesson-02-replication/grades/ada.txt",
        "lesson-05-cluster/raft-data/node-1/log",
        "lesson-05-cluster/certs/ca.crt",
        "lesson-05-cluster/deploy/.env",
        "lesson-05-cluster/deploy/certs/ca.crt",
        "lesson-05-cluster/deploy/kubernetes/s3.env",
        "lesson-05-cluster/src/main/resources/s3.env"
      })
  void imageHoldsNoSubmissionGradeOrSecret(String file) {
    assertThat(isCopied(file)).isFalse();
  }

  @Test
  void imageHoldsEachFileOfTheBuild() throws IOException {
    assertThat(committedFiles(BUILD_FILE)).isNotEmpty().allMatch(this::isCopied);
  }

  @Test
  void imageHasTheLibrariesOfEachLesson() throws IOException {
    List<String> lessons =
        committedFiles("lesson-[^/]*/lab").stream().map(lab -> lab.replace("/lab", "")).toList();
    assertThat(Files.readString(ROOT.resolve("docs/course/Containerfile")))
        .contains("-pl " + String.join(",", lessons) + " ");
  }

  private static List<String> committedFiles(String regex) throws IOException {
    Optional<List<String>> files = CommittedFiles.in(ROOT);
    assumeTrue(files.isPresent(), "git cannot list the files of this copy");
    return files.orElseThrow().stream().filter(file -> file.matches(regex)).toList();
  }

  /** Lets the last rule decide that matches the file or one of its directories, as Docker does. */
  private boolean isCopied(String file) {
    boolean isCopied = true;
    for (String rule : rules) {
      boolean includes = rule.startsWith("!");
      if (file.matches(regexOf(includes ? rule.substring(1) : rule) + "(/.*)?")) {
        isCopied = includes;
      }
    }
    return isCopied;
  }

  private static String regexOf(String pattern) {
    return pattern.replace(".", "\\.").replace("**/", "(.+/)?").replace("*", "[^/]*");
  }
}
