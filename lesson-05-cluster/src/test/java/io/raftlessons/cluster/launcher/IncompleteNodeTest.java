package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.launcher.Commands.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a node whose data directory belongs to a cluster but lacks the data of this node. */
class IncompleteNodeTest {
  @TempDir Path data;

  private Commands commands;

  @BeforeEach
  void createIdentity() throws IOException {
    ClusterIdentity identity =
        ClusterIdentity.create("raft-lessons").withPartitions(2).afterBootstrap();
    Files.writeString(data.resolve(ClusterIdentity.FILE), identity.json());
    commands = new Commands(data);
    commands.environment.put("RAFT_NODE_NAME", "node-2");
  }

  private void assertRefused(String reason) {
    Result result = commands.run("node");
    assertThat(result.err()).startsWith("error: ").contains(reason);
    assertThat(result.code()).isEqualTo(1);
  }

  @Test
  void directoryOfAnotherNodeIsRefused() throws IOException {
    Files.createDirectory(data.resolve("node-1"));
    assertRefused("does not contain the data of node-2");
  }

  @Test
  void nodeThatHasNotJoinedYetNeedsTheAddressesOfOthers() throws IOException {
    Files.createFile(data.resolve("joining"));
    assertRefused("set RAFT_METADATA_CLIENT__ADDRESSES");
  }
}
