package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the entry point of the container image in a directory that has the image's layout. */
@Tag("slow")
@Tag("cluster")
@Tag("release")
class ImageCommandTest {
  /**
   * Stands in for {@code java}. In place of a node, it prints its process id and its arguments, and
   * checks that a JVM accepts the options. All other commands run.
   */
  private static final String JAVA =
      """
      #!/bin/sh
      for last; do :; done
      if [ "$last" = node ]; then
        printf '%s\\n' "process $$" "$@"
        exec "$REAL_JAVA" --dry-run "$@"
      fi
      exec "$REAL_JAVA" "$@"
      """;

  private record Run(long pid, int code, List<String> lines) {}

  @TempDir Path root;
  private Path entryPoint;

  @BeforeEach
  void layOutTheImage() throws Exception {
    String path = container("entrypoint/arg");
    assertThat(path).as("the entry point in pom.xml").startsWith("/");
    entryPoint = root.resolve(path.substring(1));
    install(entryPoint, Files.readString(Path.of("src/dist/image" + path)));
    install(root.resolve("bin/java"), JAVA);
    install(
        root.resolve("app/jib-classpath-file"), '"' + System.getProperty("java.class.path") + '"');
  }

  @Test
  void nodeReplacesTheShellAndItsHeapFollowsTheMemoryLimit() throws Exception {
    Run run = run(Map.of(), container("args/arg"));
    assertThat(run.lines())
        .contains("process " + run.pid(), "-Dsun.net.inetaddr.ttl=3", "-XX:MaxRAMPercentage=50")
        .contains("-XX:+ExitOnOutOfMemoryError")
        .noneMatch(line -> line.matches("-Xmx.*|-XX:\\+Use\\w+GC|-XX:TieredStopAtLevel.*"));
    assertThat(run.code()).isZero();
  }

  @Test
  void nodeTakesHeapAndJvmOptionsFromVariables() throws Exception {
    Run run =
        run(
            Map.of(
                "RAFT_HEAP", "256m",
                "RAFT_JVM_OPTIONS", "-Da=* -Dsun.net.inetaddr.ttl=9",
                "JAVA_TOOL_OPTIONS", "-XX:+UseG1GC -Xms200m"),
            "node");
    assertThat(run.lines())
        .containsSubsequence(
            "-Xmx256m", "-Dsun.net.inetaddr.ttl=3", "-Da=*", "-Dsun.net.inetaddr.ttl=9")
        .doesNotContain("-XX:MaxRAMPercentage=50");
    assertThat(run.code()).isZero();
  }

  @Test
  void crashReportGoesToADataDirectoryWithASpaceInItsName() throws Exception {
    Run run = run(Map.of("RAFT_DATA_DIR", root.resolve("my data").toString()), "node");
    assertThat(run.lines())
        .containsOnlyOnce("-XX:ErrorFile=" + root.resolve("my data/logs/hs_err_pid%p.log"));
    assertThat(run.code()).isZero();
  }

  @Test
  void invalidHeapIsReportedAndStartsNoNode() throws Exception {
    Run run = run(Map.of("RAFT_HEAP", "lots"), "node");
    assertThat(run.lines())
        .anyMatch(line -> line.contains("RAFT_HEAP"))
        .doesNotContain("process " + run.pid());
    assertThat(run.code()).isNotZero();
  }

  @Test
  void otherCommandsReachTheProgram() throws Exception {
    Run run = run(Map.of(), "status", "--help");
    assertThat(run.lines()).anyMatch(line -> line.startsWith("Usage: cluster status"));
    assertThat(run.code()).isZero();
  }

  private Run run(Map<String, String> variables, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(entryPoint.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.put("PATH", root.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
    environment.put("REAL_JAVA", System.getProperty("java.home") + "/bin/java");
    environment.put("RAFT_DATA_DIR", root.resolve("data").toString());
    environment.putAll(variables);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Run(process.pid(), process.waitFor(), output.lines().toList());
  }

  /** Returns a value from the description of the container in the POM. */
  private static String container(String path) throws Exception {
    return XPathFactory.newInstance()
        .newXPath()
        .evaluate(
            "//container/" + path,
            DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File("pom.xml")));
  }

  private static void install(Path file, String content) throws IOException {
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, content).toFile().setExecutable(true)).isTrue();
  }
}
