package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.CampaignLog;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.DirectoryMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests servers that a {@link RaftBuilder} opens on copies of real directories. */
@Timeout(120)
class CopiedDirectoryTest {
  @TempDir Path root;

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> entries = Files.walk(from)) {
      for (Path entry : entries.toList()) {
        Files.copy(entry, to.resolve(from.relativize(entry)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** Lets a group of one write a command, and returns the warnings about a copy. */
  private static List<String> runAlone(Path directory, boolean recognizes) throws IOException {
    try (CapturedLog log = new CapturedLog(RaftWiring.class).muted();
        Raft raft =
            Raft.builder(RaftConfig.defaults("a"))
                .bootstrap()
                .recognizeCopies(recognizes)
                .open(directory, new RaftBuilderTest.Count())) {
      raft.submit(new byte[0], TcpGroup.SOON).join();
      return log.warnings();
    }
  }

  @Test
  void copyOfGroupOfOneWarnsOnceAndNamesTheSetting() throws IOException {
    assertThat(runAlone(root.resolve("first"), true)).isEmpty();
    copy(root.resolve("first"), root.resolve("copy"));
    copy(root.resolve("first"), root.resolve("unchecked"));

    assertThat(runAlone(root.resolve("copy"), true))
        .singleElement()
        .asString()
        .contains("is a copy", "recognizeCopies(false)");
    assertThat(runAlone(root.resolve("copy"), true)).isEmpty();
    assertThat(runAlone(root.resolve("unchecked"), false)).isEmpty();
  }

  @Test
  @Tag("slow")
  void copyWaitsForLostVoterUntilItsMarkIsDeleted() throws IOException {
    try (TcpGroup group = new TcpGroup(root);
        CapturedLog log = new CapturedLog(CampaignLog.class).muted().atLevel(Level.WARN)) {
      group.create("a", "b", "c");
      group.write(3);
      for (String id : List.of("a", "b", "c")) {
        group.stop(id);
      }
      copy(Files.move(group.directory("b"), root.resolve("original")), group.directory("b"));
      group.start("b");
      group.start("c");
      await()
          .atMost(TcpGroup.SOON)
          .until(() -> log.warnings().stream().anyMatch(line -> line.contains("stop b, delete")));

      group.stop("b");
      Files.delete(group.directory("b").resolve(DirectoryMark.FILE));
      group.start("b");

      assertThat(group.count("b")).isEqualTo(3);
    }
  }
}
