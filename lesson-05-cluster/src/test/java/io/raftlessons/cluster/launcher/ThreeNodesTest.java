package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.Main;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.runtime.ChildJvm;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests clusters of three real processes on free ports. */
@Tag("cluster")
class ThreeNodesTest {
  @TempDir Path temporary;

  private Path data;
  private ThreeNodes cluster;
  private final List<Process> started = new ArrayList<>();

  @BeforeEach
  void prepare(TestInfo test) throws IOException {
    data = temporary.resolve("raft-data");
    // The quick tests start only one cluster, and a class archive would cost more than it saves.
    cluster =
        test.getTags().contains("slow") ? new ThreeNodes(data) : new ThreeNodes(data, Map.of());
  }

  @AfterEach
  void endWhatATestLeftBehind() throws Exception {
    try {
      cluster.close();
    } finally {
      for (Process process : started) {
        process.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  void clusterReplacesAKilledLeaderAndUploadsItsDataToS3() throws Exception {
    cluster.useS3();
    cluster.up("--detach");
    assertThat(call(1, "paper/put", "18").statusCode()).isEqualTo(200);
    String first = cluster.leaderOnceAllAgree(List.of(1, 2, 3));
    int leader = ThreeNodes.numberOf(first);
    assertThat(cluster.status().path("leader").asString()).isEqualTo(first);
    assertThat(cluster.status().path("nodes").path(leader - 1).path("role").asString())
        .isEqualTo("leader");
    long term = cluster.status().path("nodes").path(leader - 1).path("term").asLong();
    List<ProcessHandle> everyone = new ArrayList<>(cluster.processes());
    assertThat(everyone).hasSize(4);

    assertThat(cluster.run("kill", "" + leader).out()).contains(first, "was killed");
    assertThat(cluster.run("kill", "" + leader).err()).contains(first + " is not running");
    String second =
        await()
            .atMost(ThreeNodes.TIMEOUT)
            .until(
                () -> cluster.leaderOnceAllAgree(ThreeNodes.allBut(leader)),
                name -> !name.equals(first));
    JsonNode killed = cluster.status().path("nodes").path(leader - 1);
    assertThat(killed.path("state").asString()).isEqualTo("stopped");
    assertThat(killed.path("end").asString()).isEqualTo("killed");
    assertThat(cluster.status().path("leader").asString()).isEqualTo(second);
    assertThat(
            cluster
                .status()
                .path("nodes")
                .path(ThreeNodes.numberOf(second) - 1)
                .path("term")
                .asLong())
        .isGreaterThan(term);
    assertThat(call(ThreeNodes.numberOf(second), "paper/get", "").body()).isEqualTo("18");
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .untilAsserted(
            () -> assertThat(cluster.done("snapshot")).contains("uploaded to s3://raft/snapshots"));
    assertThat(cluster.done("snapshots")).contains("cluster raft-lessons in s3://raft/snapshots");

    assertThat(cluster.run("start", "" + leader).out()).contains(first + " is running");
    assertThat(cluster.run("start", "" + leader).err()).contains("is already running");
    cluster.leaderOnceAllAgree(List.of(1, 2, 3));
    everyone.addAll(cluster.processes());

    assertThat(cluster.run("stop", "" + leader).out()).contains(") stopped");
    assertThat(cluster.run("logs", "" + leader, "--lines=5").out()).contains("stopped");
    assertThat(cluster.run("status").out()).contains(first, "leader node-");

    assertThat(cluster.run("down").code()).isZero();
    ThreeNodes.awaitEndOf(everyone);
    assertThat(data.resolve("control")).doesNotExist();
    assertThat(cluster.run("status").code()).isEqualTo(1);
    assertThat(cluster.run("wipe", "--yes").code()).isZero();
    assertThat(data).doesNotExist();
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void foregroundClusterAnswersAsInTheReadmeReportsAKilledNodeAndStopsOnASignal() throws Exception {
    Process launcher = foreground();
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .untilAsserted(
            () -> {
              assertThat(output())
                  .contains("the cluster is ready")
                  .contains("http://127.0.0.1:" + cluster.port(2, Listener.ADMIN));
              assertThat(launcher.isAlive()).isTrue();
            });
    assertThat(output()).contains("cluster | ", "node-1 | ", "node-3 | ");
    ReadmeExamples.check(cluster);
    List<ProcessHandle> processes = cluster.processes();
    assertThat(processes).hasSize(4);

    ProcessHandle node = processes.get(2);
    assertThat(node.destroyForcibly()).isTrue();
    await()
        .atMost(ThreeNodes.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(output())
                    .contains("node-2 (pid " + node.pid() + ") ended by itself, exit code 137")
                    .contains("'cluster start 2' starts it again"));
    assertThat(cluster.status().path("nodes").path(1).path("state").asString())
        .isEqualTo("stopped");

    launcher.destroy();
    ThreeNodes.awaitEndOf(processes);
    assertThat(data.resolve("control")).doesNotExist();
  }

  /** With the smallest heap, nine values of 1 MiB fill the cluster. */
  @Test
  @Tag("slow")
  @Tag("release")
  void nodesEndWithAKilledLauncherAndAFullClusterStillDeletesAfterItsRestart() throws Exception {
    cluster.set("RAFT_HEAP", "64m");
    cluster.up("--detach");
    String value = "\"" + "x".repeat((1 << 20) - 2) + "\"";
    int stored = 0;
    while (call(1, "v" + stored + "/put", value).statusCode() == 200) {
      stored++;
    }
    assertThat(stored).isBetween(5, 15);
    for (int node = 1; node <= 3; node++) {
      HttpResponse<String> refusal = call(node, "other/put", "1");
      assertThat(refusal.statusCode()).isEqualTo(507);
      assertThat(refusal.body()).contains("% full", "Delete data, or restart the nodes");
    }
    assertThat(cluster.run("doctor").out()).contains("% full", "held by the built-in services");

    String fingerprint = cluster.status().path("fingerprint").asString();
    long term = cluster.view(1).orElseThrow().path("term").asLong();
    assertThat(cluster.run("up").err()).contains("a cluster is already running in " + data);
    assertThat(cluster.run("wipe", "--yes").err()).contains("is already running");
    List<ProcessHandle> processes = cluster.processes();
    assertThat(processes).hasSize(4);
    assertThat(processes.get(0).destroyForcibly()).isTrue();
    ThreeNodes.awaitEndOf(processes);
    assertThat(cluster.run("status").err()).contains("no cluster is running in " + data);

    cluster.up("--detach");
    assertThat(cluster.status().path("fingerprint").asString()).isEqualTo(fingerprint);
    assertThat(cluster.view(1).orElseThrow().path("term").asLong()).isGreaterThan(term);
    assertThat(call(1, "other/put", "1").statusCode()).isEqualTo(507);
    for (int i = 0; i < stored; i++) {
      assertThat(call(2, "v" + i + "/delete", "").body()).isEqualTo("true");
    }
    assertThat(call(3, "other/put", "1").statusCode()).isEqualTo(200);
  }

  /** Sends a request, and repeats it while a busy machine does not answer in time. */
  private HttpResponse<String> call(int node, String path, String body) {
    HttpRequest request =
        LocalHttp.request(cluster.port(node, Listener.INGRESS), "/KeyValue/" + path)
            .header("idempotency-key", UUID.randomUUID().toString())
            .POST(BodyPublishers.ofString(body))
            .build();
    return await()
        .atMost(ThreeNodes.TIMEOUT)
        .until(
            () -> HttpClient.newHttpClient().send(request, BodyHandlers.ofString()),
            answer -> answer.statusCode() != 503);
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void nodeThatCannotStartStopsTheOthersAndIsReported() throws Exception {
    Files.createDirectories(data);
    Files.writeString(data.resolve("node-2"), "a file where a directory belongs");

    Result result = cluster.run("up", "--detach");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("node-2 failed to start", "exit code 1", "node-2");
    assertThat(cluster.run("status").err()).contains("no cluster is running");
    for (int node = 1; node <= Settings.FIRST_NODES; node++) {
      assertThat(cluster.view(node)).isEmpty();
    }
  }

  private String output() throws IOException {
    return Files.readString(temporary.resolve("output"));
  }

  private Process foreground() throws IOException {
    List<String> options = new ArrayList<>(NodeArchive.FAST);
    options.addAll(ClassArchive.ofThisProgram(false).launcherOptions());
    ProcessBuilder command = new ChildJvm(options.toArray(String[]::new)).running(Main.class, "up");
    command.environment().putAll(cluster.commands().environment);
    command.redirectErrorStream(true);
    command.redirectOutput(temporary.resolve("output").toFile());
    Process process = command.start();
    started.add(process);
    return process;
  }
}
