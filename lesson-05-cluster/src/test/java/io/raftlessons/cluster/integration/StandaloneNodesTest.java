package io.raftlessons.cluster.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.launcher.Commands;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes without a launcher, and manages them from outside. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("cluster")
@Tag("release")
class StandaloneNodesTest {
  /** Exit code of a JVM that SIGTERM has ended. */
  private static final int TERMINATED = 128 + 15;

  @TempDir Path temporary;

  private StandaloneNodes nodes;
  private Counter counter;

  @BeforeEach
  void prepare() throws IOException {
    nodes = new StandaloneNodes(temporary);
    counter = new Counter(nodes);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void nodesWithTlsAndTokensFindEachOtherAndAreManagedFromOutside() throws Exception {
    nodes.protect();
    nodes.start(2);
    nodes.awaitOutput(2, "TLS uses the ");
    nodes.awaitOutput(2, "waiting for a cluster that this node can join");
    nodes.start(1);
    nodes.start(3);
    nodes.manageThrough(1);
    nodes.awaitVoters(1, 2, 3);
    counter.add(1);
    counter.add(2);
    counter.add(3);

    nodes.manageThrough(2);
    assertWrongTokensAreRefused();
    assertThat(nodes.done("status")).contains("at https://127.0.0.1", "node-3  running");
    nodes.awaitHealth();
    assertThat(nodes.done("partitions")).contains("leader");
    assertThat(nodes.done("services")).contains("no service is registered");
    assertThat(nodes.done("transfer", "2")).contains("node-2 is the leader");
    assertThat(nodes.done("snapshot")).contains("snapshot ");
    Path backup = temporary.resolve("backup");
    assertThat(nodes.done("backup", backup.toString())).contains("is a backup of the cluster");
    assertThat(nodes.done("demote", "3")).contains("node-3 is now a nonvoter");
    assertThat(nodes.done("add", "3")).contains("node-3 is a voter");
    Commands.Result kill = nodes.commands.run("kill", "3");
    assertThat(kill.code()).isEqualTo(1);
    assertThat(kill.err()).contains("needs that launcher");

    // The leader hands over before it stops, and the others continue.
    nodes.process(2).destroy();
    assertThat(nodes.process(2).waitFor()).isEqualTo(TERMINATED);
    counter.add(3);
    nodes.start(2);
    counter.add(2);

    assertBackupStartsANewClusterOfOneNode(backup);
  }

  private void assertWrongTokensAreRefused() throws Exception {
    HttpRequest anonymous =
        HttpRequest.newBuilder(nodes.request(1, "Counter/c/get").build().uri()).build();
    assertThat(nodes.client().send(anonymous, BodyHandlers.ofString()).statusCode()).isEqualTo(401);
    String file = nodes.commands.environment.remove("RAFT_ADMIN_TOKEN_FILE");
    Commands.Result refused = nodes.commands.run("members");
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).contains("needs the right token");
    nodes.commands.environment.put("RAFT_ADMIN_TOKEN_FILE", file);
  }

  private void assertBackupStartsANewClusterOfOneNode(Path backup) throws Exception {
    for (int node = 1; node <= 3; node++) {
      nodes.kill(node);
    }
    Files.move(nodes.data(1), temporary.resolve("old"), StandardCopyOption.ATOMIC_MOVE);
    Commands restoring = nodes.commands;
    restoring.environment.remove("RAFT_ADMIN");
    restoring.environment.put("RAFT_DATA_DIR", nodes.data(1).toString());
    restoring.environment.put("RAFT_NODE_NAME", "node-1");
    assertThat(nodes.done("restore", backup.toString())).contains("restored cluster");
    restoring.environment.remove("RAFT_NODE_NAME");
    nodes.start(1);
    nodes.manageThrough(1);
    nodes.awaitVoters(1);
    counter.returnsTo(3);
    counter.add(1); // The backup contains three additions.
  }

  @Test
  void nodeDoesNotCreateASecondClusterAndRefusesAWrongOne() throws Exception {
    nodes.start(1);
    nodes.awaitOutput(1, "because nodes with data may be at 127.0.0.1:");
    nodes.awaitOutput(1, "RAFT_BOOTSTRAP_EXPECT");
    nodes.kill(1);
    nodes.start(1, "RAFT_BOOTSTRAP_EXPECT", "1");
    nodes.manageThrough(1);
    nodes.awaitVoters(1);
    counter.add(1);

    nodes.start(2, "RAFT_CLUSTER_NAME", "another");
    assertThat(nodes.process(2).waitFor()).isEqualTo(1);
    nodes.awaitOutput(2, "is called 'raft-lessons', not 'another'");

    // The node is killed while it joins, and continues after its next start.
    nodes.start(2);
    nodes.awaitOutput(2, "joining cluster raft-lessons");
    nodes.kill(2);
    nodes.start(2);
    nodes.awaitVoters(1, 2);

    // Node 1 loses its disk. It may create a cluster, but finds the old one and is refused.
    nodes.start(3);
    nodes.awaitVoters(1, 2, 3);
    nodes.awaitHealth();
    nodes.kill(1);
    nodes.manageThrough(2);
    Files.move(nodes.data(1), temporary.resolve("lost"), StandardCopyOption.ATOMIC_MOVE);
    nodes.start(1);
    assertThat(nodes.process(1).waitFor()).isEqualTo(1);
    nodes.awaitOutput(1, "remove the old member with 'cluster remove 1 --admin URL'");
    assertThat(nodes.done("remove", "1")).contains("stop node-1;");
    nodes.start(1);
    nodes.awaitVoters(1, 2, 3);
    counter.add(1);
  }
}
