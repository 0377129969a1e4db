package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsTest {
  private static final int FIRST_EPHEMERAL_PORT = 32_768;

  /** The launcher's control server binds port 0, so it could take an ephemeral port of a node. */
  @Test
  void portsOfTestClusterDifferAndAreNotEphemeral(@TempDir Path data) {
    Commands commands = new Commands(data);
    List<Integer> ports = new ArrayList<>(List.of(commands.s3Port()));
    for (int node = 1; node <= Settings.MAX_NODES; node++) {
      for (Listener listener : Listener.values()) {
        ports.add(commands.port(node, listener));
      }
    }
    assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port < FIRST_EPHEMERAL_PORT);
  }
}
