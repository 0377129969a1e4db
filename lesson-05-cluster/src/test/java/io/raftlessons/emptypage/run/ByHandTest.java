package io.raftlessons.emptypage.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.s3.EmbeddedS3;
import io.raftlessons.emptypage.node.Main;
import io.raftlessons.emptypage.node.PlainBucket;
import io.raftlessons.emptypage.server.Server;
import io.raftlessons.runtime.FreePorts;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the small program with plain {@code java} commands, as chapter 15 does. */
@Tag("slow")
class ByHandTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private final Path data;
  private final int port =
      IntStream.generate(FreePorts::next)
          .filter(first -> IntStream.range(first, first + 7).allMatch(FreePorts::isFree))
          .findFirst()
          .orElseThrow();
  private final List<Process> processes = new ArrayList<>();

  ByHandTest(@TempDir Path data) {
    this.data = data;
  }

  @AfterEach
  void killAll() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private Process java(String... arguments) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder builder =
        new ProcessBuilder(
            java,
            "-XX:TieredStopAtLevel=1",
            "-Xmx256m",
            "-Ddata=" + data,
            "-Dport=" + port,
            "-Dtick=30",
            Main.class.getName());
    builder.command().addAll(List.of(arguments));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(data.resolve("output").toFile()));
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private String output() throws IOException {
    return Files.readString(data.resolve("output"), Charset.defaultCharset());
  }

  private String call(int server, String method, String value, String key) throws Exception {
    String url = "http://127.0.0.1:" + (port + server) + "/kv/cart";
    CallOptions options = new CallOptions(key, OptionalInt.empty());
    return Workloads.untilAnswered(() -> HttpCalls.attempt(method, url, value, options), () -> {})
        .text();
  }

  @Test
  void valuesAndSessionsComeBackFromTheBucketAfterAllDisksAreLost() throws Exception {
    EmbeddedS3 s3 =
        EmbeddedS3.start(data.resolve("s3"), port + 6, Optional.empty(), List.of(PlainBucket.NAME));
    try (s3) {
      initAndRunAMajority();
      assertThat(call(0, "POST", "book", "order-17")).isEqualTo("book");
      assertThat(call(1, "POST", "book", "order-17")).isEqualTo("book");
      assertThat(call(1, "PUT", "two words", "")).contains("letters or digits");
      for (int i = 0; i < Server.SNAPSHOT_ENTRIES; i++) {
        call(0, "PUT", "pen", "");
      }
      await().atMost(PATIENCE).untilAsserted(() -> assertThat(output()).contains("The bucket has"));
      killAll();
      for (String name : List.of("s0", "s1", "s2")) {
        assertThat(java("init").waitFor()).as("init while %s has files", name).isEqualTo(1);
        Files.move(data.resolve(name), data.resolve("lost-" + name));
      }
      assertThat(java("run", "0").waitFor()).as("a server without files").isEqualTo(1);
      initAndRunAMajority();
      assertThat(call(1, "POST", "book", "order-17")).isEqualTo("book");
      assertThat(call(0, "GET", "", "")).isEqualTo("pen");

      Files.writeString(data.resolve("cluster-id"), "another");
      java("run", "2");
      await().atMost(PATIENCE).untilAsserted(() -> assertThat(output()).contains("s2 belongs to"));
    }
  }

  private void initAndRunAMajority() throws Exception {
    assertThat(java("init").waitFor()).as("%s", output()).isZero();
    java("run", "0");
    java("run", "1");
  }
}
