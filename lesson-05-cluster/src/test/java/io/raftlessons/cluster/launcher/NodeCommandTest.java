package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeCommandTest {
  @Test
  void jvmOptionsOfTheUserOverrideThoseForFewProcessors() {
    ClusterConfig config =
        ConfigLoader.load(Map.of("jvm-options", "-XX:TieredStopAtLevel=4"), Map.of());
    List<String> command =
        NodeCommand.node(config, 1, 3, false, StudentParts.NONE, ClassArchive.ofThisProgram(false))
            .command();
    assertThat(command.stream().filter(option -> option.contains("TieredStopAtLevel")))
        .last()
        .isEqualTo("-XX:TieredStopAtLevel=4");
  }

  @Test
  void heapFollowsTheNumberOfNodesAndNotTheNumberInTheName() {
    ClusterConfig config = ConfigLoader.load(Map.of(), Map.of());
    ClassArchive classes = ClassArchive.ofThisProgram(false);
    assertThat(NodeCommand.node(config, 5, 3, false, StudentParts.NONE, classes).command())
        .containsAll(HeapOptions.of(config, HeapOptions.machineMemory(), 3));
    assertThat(NodeCommand.node(config, 1, 100_000, false, StudentParts.NONE, classes).command())
        .contains("-Xmx256m");
  }
}
