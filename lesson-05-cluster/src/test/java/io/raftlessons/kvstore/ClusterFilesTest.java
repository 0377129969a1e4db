package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.runtime.ClosedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFilesTest {
  private final Path root;
  private final ClusterFiles files;

  ClusterFilesTest(@TempDir Path root) throws IOException {
    this.root = root;
    files = new ClusterFiles(root, new Classes(""));
    Files.writeString(root.resolve("cluster-id"), "first");
  }

  @Test
  void serverThatHasLostItsFilesIsNeitherOpenedNorCreatedAgain() throws IOException {
    Files.createDirectory(root.resolve("s0"));
    Files.writeString(root.resolve("joined-3"), "first");
    for (int lost : List.of(1, 3)) {
      assertThatThrownBy(() -> files.open(lost))
          .hasMessageContainingAll("DELETE /voters/" + lost, "join 4");
      assertThatThrownBy(() -> files.createServer(lost)).hasMessageContaining("vote twice");
    }
    assertThatThrownBy(files::requireNoServer).hasMessageContaining("already has a server");
  }

  @Test
  void directoryWithoutAnIdJoinsItsClusterAndNoLaterOne() throws IOException {
    Files.createDirectory(root.resolve("s0"));
    files.requireSameCluster(0);
    Files.writeString(root.resolve("cluster-id"), "second");
    assertThatThrownBy(() -> files.requireSameCluster(0)).hasMessageContaining("another cluster");
  }

  @Test
  void directoryWithoutAnIdCannotReplaceOneWithAnId() throws IOException {
    Files.createDirectory(root.resolve("s0"));
    files.requireSameCluster(0);
    Files.move(root.resolve("s0"), root.resolve("aside"));
    Files.createDirectory(root.resolve("s0"));
    assertThatThrownBy(() -> files.requireSameCluster(0))
        .hasMessageContainingAll("0.11", "has-id-*", "DELETE /voters/0")
        .hasMessageNotContainingAny("another cluster", "run init");

    Files.delete(root.resolve("has-id-0"));
    files.requireSameCluster(0);
  }

  @Test
  void lostIdIsNoReasonForInitWhileAServerHasFiles() throws IOException {
    Files.delete(root.resolve("cluster-id"));
    assertThatThrownBy(files::clusterId).hasMessageContaining("run init");
    Files.createDirectory(root.resolve("s0"));
    assertThatThrownBy(files::clusterId)
        .hasMessageContaining("Copy it")
        .hasMessageNotContaining("run init");
  }

  @Test
  void furtherServerWithoutAnIdRunsOnlyInTheClusterThatItHasJoined() throws IOException {
    Files.createDirectory(root.resolve("s3"));
    Files.writeString(root.resolve("joined-3"), "earlier");
    assertThatThrownBy(() -> files.requireSameCluster(3)).hasMessageContaining("another cluster");
    Files.writeString(root.resolve("joined-3"), "first");
    files.requireSameCluster(3);
  }

  @Test
  void oldDirectoryRunsAgainWithItsOwnIdBesideIt() throws IOException {
    Files.writeString(root.resolve("has-id-0"), "first");
    Files.writeString(Files.createDirectory(root.resolve("s0")).resolve("cluster-id"), "old");
    Files.writeString(root.resolve("cluster-id"), "old");
    files.requireSameCluster(0);
    assertThat(root.resolve("has-id-0")).hasContent("old");
  }

  @Test
  void fullDiskIsNoReasonToReplaceAServer() throws IOException {
    assertThat(files.adviceAfterFailure(0, 4_096))
        .contains("free some space")
        .doesNotContain("damaged", "join", "init");
    assertThat(files.adviceAfterFailure(0, 1L << 30)).contains("damaged", "join 3");
  }

  @Test
  void oldDirectoryOfTheBucketIsNoServer() throws IOException {
    Files.createDirectories(root.resolve("s3/objects"));
    files.requireNoServer();
    assertThatThrownBy(() -> files.open(0)).hasMessageContaining("run init, which restores");
  }

  @Test
  void unknownKindOfClassIsRefusedWithTheChoices() {
    assertThatThrownBy(() -> new Classes("raft")).hasMessageContaining("Raft,Network");
  }

  @Test
  void filesThatTheAccountCannotReadAreNotCalledLost() throws Throwable {
    Path server = Files.createDirectory(root.resolve("s0"));
    files.requireSameCluster(0);

    ClosedDirectory.check(
        server, () -> assertThatThrownBy(() -> files.open(0)).hasMessageEndingWith("denied"));
    ClosedDirectory.check(
        root, () -> assertThatThrownBy(files::clusterId).hasMessageEndingWith("denied"));
  }
}
