package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.runtime.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts Java with our options, while the environment names a collector and an initial heap. */
class UserJvmOptionsTest {
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  /** Starts Java with the options of a node, and with those of a launcher in the background. */
  static final class Children {
    public static void main(String[] args) throws Exception {
      ClusterConfig config = ConfigLoader.load(Map.of(), Map.of());
      assertSucceeds(java(NodeCommand.jvmOptions(config)));
      List<String> launcher =
          NodeCommand.launcher(config, Optional.empty(), Optional.empty(), false).command();
      assertSucceeds(java(launcher.stream().filter(word -> word.startsWith("-X")).toList()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  void scriptStartsJava(String variable, @TempDir Path root) throws Exception {
    Path bin = Files.createDirectory(root.resolve("bin"));
    Path script = Files.copy(Path.of("cluster"), bin.resolve("cluster"));
    Files.createFile(root.resolve("lesson-05-cluster.jar"));
    Files.writeString(root.resolve("release"), "JAVA_VERSION=\"25\"\n");
    // This Java takes the options before the first -D, and prints its version.
    Files.writeString(
        bin.resolve("java"), "#!/bin/sh\nall=$*\nexec \"$REAL_JAVA\" ${all%% -D*} -version\n");
    assertThat(bin.resolve("java").toFile().setExecutable(true)).isTrue();
    ProcessBuilder cluster = new ProcessBuilder("sh", script.toString(), "status");
    cluster.environment().putAll(Map.of("JAVA_HOME", root.toString(), "REAL_JAVA", JAVA));
    assertSucceeds(withUserOptions(variable, cluster));
  }

  @Test
  void nodeAndLauncherStart() throws Exception {
    assertSucceeds(withUserOptions("_JAVA_OPTIONS", new ChildJvm().running(Children.class)));
  }

  @Test
  void mavenStarts() throws Exception {
    // Java reads this variable after our options, as it does with MAVEN_OPTS.
    assertSucceeds(withUserOptions("_JAVA_OPTIONS", java(List.of("@../.mvn/jvm.config"))));
  }

  private static ProcessBuilder java(List<String> options) {
    List<String> command = new ArrayList<>(List.of(JAVA));
    command.addAll(options);
    command.add("-version");
    return new ProcessBuilder(command);
  }

  private static ProcessBuilder withUserOptions(String variable, ProcessBuilder builder) {
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA_.*OPTIONS"));
    builder.environment().put(variable, "-XX:+UseParallelGC -Xms256m");
    return builder;
  }

  private static void assertSucceeds(ProcessBuilder builder)
      throws IOException, InterruptedException {
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s", output).isZero();
  }
}
