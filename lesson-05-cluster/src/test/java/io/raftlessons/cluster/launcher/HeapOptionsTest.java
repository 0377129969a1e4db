package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapOptionsTest {
  private static final String AUTOMATIC = "-Draft.automaticHeap=true";
  private static final ClusterConfig DEFAULTS = config(Map.of());

  private static ClusterConfig config(Map<String, String> variables) {
    return ConfigLoader.load(Map.of(), variables);
  }

  @ParameterizedTest
  @CsvSource({"65536, 3, 1240, 256", "4096, 3, 905, 64", "1024, 1, 615, 16", "1024, 3, 256, 16"})
  void automaticHeapFollowsTheMemoryOfTheMachine(long memory, int nodes, int max, int initial) {
    assertThat(HeapOptions.of(DEFAULTS, memory << 20, nodes))
        .startsWith("-Xmx" + max + "m", "-Xms" + initial + "m")
        .contains(AUTOMATIC);
  }

  @Test
  void heapStaysAutomaticForALauncherInTheBackground() {
    assertThat(NodeCommand.jvmOptions(config(DEFAULTS.environment()))).contains(AUTOMATIC);
  }

  @ParameterizedTest
  @CsvSource({
    "RAFT_HEAP, 256m",
    "RAFT_JVM_OPTIONS, -Xmx1g",
    "RAFT_JVM_OPTIONS, -XX:MaxHeapSize=1g"
  })
  void heapThatTheUserHasSizedGetsNoFurtherOptions(String variable, String value) {
    assertThat(HeapOptions.of(config(Map.of(variable, value)), 8L << 30, 1)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"compose.yaml, compose.yaml", "kubernetes/settings.env, kubernetes/nodes.yaml"})
  void shippedContainersGetTheLargestAutomaticHeap(String settings, String limits)
      throws IOException {
    ClusterConfig config = config(Map.of("RAFT_HEAP", find(settings, "RAFT_HEAP(?:=|: )(\\w+)")));
    long memory = Long.parseLong(find(limits, "(?:mem_limit|limits: .memory): (\\d+)[mM]")) << 20;
    assertThat(NodeCommand.containerJvmOptions(config)).contains(AUTOMATIC);
    assertThat(HeapOptions.of(config, memory, 1)).startsWith("-Xmx1240m");
  }

  private static String find(String file, String pattern) throws IOException {
    Matcher found = Pattern.compile(pattern).matcher(Files.readString(Path.of("deploy", file)));
    assertThat(found.find()).as("%s in %s", pattern, file).isTrue();
    return found.group(1);
  }
}
