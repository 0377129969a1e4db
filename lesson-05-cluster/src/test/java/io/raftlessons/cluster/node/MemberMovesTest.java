package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.launcher.Commands;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.operator.wire.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts all nodes at other ports, as the launcher does after a change of the settings. */
@Tag("slow")
@Tag("release")
class MemberMovesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path temporary;

  private Path data;
  private ClusterIdentity identity;

  @BeforeEach
  void prepare() throws IOException {
    data = Files.createDirectory(temporary.resolve("data"));
    identity = ClusterIdentity.create("test").withPartitions(2);
    Files.writeString(data.resolve(ClusterIdentity.FILE), identity.json());
  }

  private static ClusterConfig config(Commands commands, int node) {
    commands.environment.put(Settings.NODE_NAME.variable(), ClusterConfig.nodeName(node));
    return ConfigLoader.load(Map.of(), commands.environment);
  }

  private static NodeProcess start(Commands commands, int node) throws IOException {
    return new NodeProcess(config(commands, node), FirstMembers.together(), true, List.of());
  }

  private static List<String> addresses(Commands commands) {
    return Stream.of(1, 2, 3)
        .map(node -> "127.0.0.1:" + commands.port(node, Listener.NODE))
        .toList();
  }

  /** Node 3 stays down, because two of three nodes are enough to elect a leader. */
  @Test
  void nodesWithNewPortsFindEachOtherAndUpdateTheConfiguration() throws Exception {
    Commands before = new Commands(data);
    try (NodeProcess _ = start(before, 1);
        NodeProcess _ = start(before, 2);
        NodeProcess _ = start(before, 3);
        NodeCalls calls = new NodeCalls(Optional.empty())) {
      // The first election needs all three nodes.
      OperatorClient operator =
          new OperatorClient(identity.fingerprint(), addresses(before), calls);
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> operator.members(TIMEOUT) != null);
    }
    Commands now = new Commands(data);
    try (NodeProcess first = start(now, 1);
        NodeProcess second = start(now, 2);
        NodeCalls calls = new NodeCalls(Optional.empty())) {
      OperatorClient operator =
          new OperatorClient(identity.fingerprint(), addresses(now).subList(0, 2), calls);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(operator.members(TIMEOUT).getMembersList())
                      .extracting(Member::getAddress)
                      .isEqualTo(addresses(now)));
      assertThat(first.failure()).isEmpty();
      assertThat(second.failure()).isEmpty();
    }
  }

  @Test
  void copyOfARunningNodeIsRefused() throws Exception {
    Commands commands = new Commands(data);
    start(commands, 2).close();
    Path clone = temporary.resolve("clone");
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, clone.resolve(data.relativize(file).toString()));
      }
    }
    try (NodeProcess running = start(commands, 2)) {
      assertThat(running.failure()).isEmpty();
      String address = addresses(commands).get(1);
      assertThatThrownBy(() -> start(new Commands(clone), 2))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("the cluster is running with node-2 at " + address)
          .hasMessageContaining(clone + " contains a clone of its data");
    }
  }
}
