package io.raftlessons.cluster.launcher;

import static io.raftlessons.cluster.launcher.Commands.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.launcher.Commands.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Tests that no command hides a node or a partition that does not answer. */
class IncompleteAnswersTest {
  private static final JsonMapper JSON = JsonMapper.shared();

  private static final String STATUS =
      """
      {"nodes": [{"node": "node-1", "admin": "127.0.0.1:PORT", "state": "STATE", "role": "ROLE"},
                 {"node": "node-2", "state": "stopped"}]}""";

  private static final String VIEW =
      """
      {"node": "node-1", "partitions": [{"id": 0, "mode": "leader", "status": "active"}]}""";

  private static final String HEALTH =
      """
      {"node": "node-1", "problems": [], "archive": {"place": "s3://raft", "lag_seconds": 0}}""";

  private static final String LIST =
      """
      {"invocations": [{"target": "Orders/7"}], "objects": [{"service": "Orders", "key": "7"}],
       "silent_partitions": [1]}""";

  @TempDir Path data;

  private HttpServer admin;
  private ControlServer launcher;
  private Commands commands;
  private volatile String stateOfNode1 = StatusReport.RUNNING;
  private volatile String roleOfNode1 = "follower";

  @BeforeEach
  void serve() throws IOException {
    admin = LocalHttp.server();
    admin.createContext("/", this::answer);
    admin.start();
    ClusterDirectory directory = new ClusterDirectory(data);
    directory.create();
    launcher = new ControlServer(Duration.ofSeconds(5), (command, node, waiting) -> status());
    launcher.file().write(directory.controlFile());
    commands = new Commands(data);
  }

  private ObjectNode status() {
    String port = Integer.toString(admin.getAddress().getPort());
    return (ObjectNode)
        JSON.readTree(
            STATUS
                .replace("PORT", port)
                .replace("STATE", stateOfNode1)
                .replace("ROLE", roleOfNode1));
  }

  private void answer(HttpExchange exchange) throws IOException {
    String body =
        switch (exchange.getRequestURI().getPath()) {
          case "/cluster" -> VIEW;
          case "/health" -> HEALTH;
          default -> LIST;
        };
    LocalHttp.answer(exchange, 200, body);
  }

  @AfterEach
  void stop() throws IOException {
    launcher.close();
    admin.stop(0);
  }

  @Test
  void partitionsNamesTheNodesThatDoNotAnswer() {
    assertThat(commands.run("partitions").out()).contains("node-1", "node-2 does not answer");
    assertThat(commands.run("partitions", "0").out()).contains("node-2 does not answer");
    assertThat(JSON.readTree(commands.run("partitions", "--json").out()).path("silent_nodes"))
        .hasToString("[\"node-2\"]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"partitions", "partitions --json", "partitions 0"})
  void partitionsFailsIfNoNodeAnswers(String command) {
    stateOfNode1 = "stopped";
    assertFails(commands.run(command.split(" ")), "no node answers");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "invocations",
        "invocations --json",
        "services state",
        "services state --json",
        "services state Orders 7"
      })
  void incompleteListIsPrintedAndThenFails(String command) {
    Result result = commands.run(command.split(" "));
    assertThat(result.out()).contains("Orders");
    assertFails(result, "the partitions [1] did not answer");
  }

  @Test
  void statusCallsTheBucketCompleteOnlyIfALeaderIsKnown() {
    assertThat(commands.run("status").out())
        .contains("leader unknown")
        .doesNotContain("lacks no write");
    roleOfNode1 = "leader";
    assertThat(commands.run("status").out()).contains("s3://raft lacks no write");
  }

  @Test
  void clearWithoutStateIsRefused() {
    assertFails(commands.run("services", "--clear"), "cluster services state Orders 7 --clear");
  }
}
