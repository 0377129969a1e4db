package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bug;
import io.raftlessons.course.BugFile;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.ReleasedBugs;
import io.raftlessons.course.lab.BugSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotsBugsTest extends BugSuite {
  private static final String PRIVATE_BUG =
      """
      id: X01
      title: A bug in the wiring
      rule: paper 7
      shipped-in: no known release
      file: snapshots/Raft.java
      find:
          %s
      replace:
          edited();
      expect: snapshots.RaftTest#serverStartsIfOnlySnapshotHasNewestTerm
      text: An instructor has written this bug.
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MembershipNode.Setup setup = given.earlier().fitTo(host.transport(), logStore);",
        "SnapshotConfig snapshotConfig = given.snapshotConfig().fitTo(host.transport());",
        "PublishedSnapshots published = new PublishedSnapshots(sending, observers);"
      })
  void privateBugThatQuotesReleasedWiringStillApplies(String line, @TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("X01.bug"), PRIVATE_BUG.formatted(line));
    Lesson lesson = Lesson.current();
    Bug bug = new ReleasedBugs(lesson).update(BugFile.read(file));
    assertThat(bug.mutate(lesson.source(bug))).contains("edited();");
  }
}
