package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.control.ControlFile;
import io.raftlessons.cluster.node.StoppedNode;
import io.raftlessons.runtime.ExpectedModes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterDirectoryTest {
  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(strings = {".DS_Store", "._node-1", "Thumbs.db", "Desktop.ini", ".directory"})
  void desktopFileBlocksNeitherAStartNorARestoreNorAWipe(String name) throws IOException {
    Files.createFile(root.resolve(name));
    ClusterDirectory directory = new ClusterDirectory(root);
    ClusterIdentity identity = directory.identity("c");
    Files.delete(root.resolve(ClusterIdentity.FILE));
    directory.restore(
        identity, (cluster, nodes) -> Files.size(Files.createFile(nodes.resolve(name))));
    assertThat(directory.wipe()).isEmpty();
    assertThat(root).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lost+found", ".Trash-1000"})
  void wipeKeepsTheFoldersOfADisk(String name) throws IOException {
    Path file = Files.createFile(Files.createDirectory(root.resolve(name)).resolve("thesis"));
    ClusterDirectory directory = new ClusterDirectory(root);
    directory.identity("c");
    directory.wipe();
    assertThat(file).exists();
  }

  @Test
  void hiddenFileOfAUserBlocksAStart() throws IOException {
    Files.createFile(root.resolve(".bashrc"));
    assertThatThrownBy(() -> new ClusterDirectory(root).identity("c"))
        .hasMessageContaining(".bashrc");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux reveals the umask")
  void groupOfSetgidDirectoryGetsOldAndNewEntriesOfTheCluster() throws IOException {
    ClusterDirectory directory = new ClusterDirectory(root);
    directory.create();
    ClusterIdentity identity = directory.identity("c");
    new StoppedNode(root, identity, 1).close();
    Files.setAttribute(root, "unix:mode", 02770);

    directory.create();
    new StoppedNode(root, identity, 2).close();
    ControlFile.create(1).write(directory.controlFile());
    SetAside.choose(root, List.of(1), false).create();

    try (Stream<Path> entries = Files.walk(root)) {
      assertThat(entries.skip(1)).allSatisfy(ExpectedModes::assertShared);
    }
  }
}
