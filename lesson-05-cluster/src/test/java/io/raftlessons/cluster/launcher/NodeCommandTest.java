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
        NodeCommand.node(config, 1, false, StudentParts.NONE, ClassArchive.ofThisProgram(false))
            .command();
    assertThat(command.stream().filter(option -> option.contains("TieredStopAtLevel")))
        .last()
        .isEqualTo("-XX:TieredStopAtLevel=4");
  }
}
