package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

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
  void crashReportGoesToTheLogsUnlessTheUserNamesAnotherPlace() {
    ClusterConfig config =
        ConfigLoader.load(Map.of("data", "100%p", "jvm-options", "-XX:ErrorFile=mine"), Map.of());
    assertThat(
            NodeCommand.node(
                    config, 1, 3, false, StudentParts.NONE, ClassArchive.ofThisProgram(false))
                .command())
        .containsSubsequence(
            "-XX:ErrorFile=" + Path.of("100%%p", "logs", "hs_err_pid%p.log").toAbsolutePath(),
            "-XX:ErrorFile=mine");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "files have no modes")
  void filesOfTheJvmItselfGetNoPermissionsForOthers() throws IOException {
    ClusterConfig config = ConfigLoader.load(Map.of(), Map.of());
    List<String> command =
        NodeCommand.node(config, 1, 3, false, StudentParts.NONE, ClassArchive.ofThisProgram(false))
            .command();
    List<String> inPlaceOfJava = new ArrayList<>(command.subList(0, command.indexOf("sh") + 1));
    inPlaceOfJava.addAll(List.of("/bin/sh", "-c", "umask"));
    assertThat(new ProcessBuilder(inPlaceOfJava).start().inputReader(UTF_8).readLine())
        .endsWith("7");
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
