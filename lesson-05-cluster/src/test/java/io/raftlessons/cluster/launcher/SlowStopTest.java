package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.node.NodeMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops a node without a quorum, whose ingress waits 4 s for a call that cannot succeed. */
@Tag("slow")
@Tag("cluster")
@Tag("release")
class SlowStopTest {
  @TempDir Path data;

  private ClusterConfig config;
  private Path log;
  private LocalNode node;
  private Socket client;

  @BeforeEach
  void startNodeAndCall() throws IOException {
    Files.writeString(
        data.resolve(ClusterIdentity.FILE),
        ClusterIdentity.create("test").withPartitions(1).json());
    config = ConfigLoader.load(Map.of(), new Commands(data).environment);
    log = data.resolve("node.log");
    Launcher.Console console = new Launcher.Console(new PrintWriter(Writer.nullWriter()), false);
    node = new LocalNode(config, 1, new RotatingLog(log, 1 << 20, 1), console);
    node.start(
        1, true, StudentParts.NONE, ClassArchive.ofThisProgram(true), ended -> {}, why -> {});
    await().atMost(ThreeNodes.TIMEOUT).until(() -> Files.readString(log).contains("ready node="));

    client = new Socket("127.0.0.1", config.port(1, Settings.Listener.INGRESS));
    String head =
        "POST /Counter/x/add HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: application/json\r\n"
            + "content-length: 1\r\nexpect: 100-continue\r\n\r\n";
    client.getOutputStream().write(head.getBytes(US_ASCII));
    // This answer shows that the ingress has accepted the call.
    assertThat(client.getInputStream().readNBytes(12)).asString(US_ASCII).isEqualTo("HTTP/1.1 100");
    client.getOutputStream().write('1');
  }

  @AfterEach
  void end() throws IOException {
    node.destroy();
    node.closeLog();
    client.close();
  }

  @Test
  void stopThatMakesProgressEndsCleanly() {
    assertThat(node.stop(NodeMain.STOP_WITH_ALL, config.get(Settings.STOP_TIMEOUT)))
        .isEqualTo("stopped");
    await().untilAsserted(() -> assertThat(log).content().contains("NodeProcess stopped"));
  }

  @Test
  void nodeThatIsKilledAfterTheTimeoutHasItsStepInTheLog() {
    String end = "did not stop within 2000 ms and was killed while closing Ingress";
    assertThat(node.stop(NodeMain.STOP_WITH_ALL, Duration.ofSeconds(2))).isEqualTo(end);
    assertThat(log).content().contains(end);
  }
}
