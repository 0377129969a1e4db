package io.raftlessons.cluster.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.Main;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.launcher.Commands;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.runtime.ChildJvm;
import io.raftlessons.runtime.GarbageCollector;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A cluster of three processes with default settings, free ports and an empty directory. */
final class BenchCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final JsonMapper JSON = new JsonMapper();

  private final Commands commands;

  /** Prepares the cluster without starting it. */
  BenchCluster(Path data) throws IOException {
    commands = new Commands(data);
    commands.environment.put(Settings.READY_TIMEOUT.variable(), "3m"); // for a busy machine
  }

  static BenchCluster up(Path data) throws IOException {
    return up(data, Map.of());
  }

  /**
   * @param variables the settings that differ from the defaults
   */
  static BenchCluster up(Path data, Map<String, String> variables) throws IOException {
    BenchCluster cluster = new BenchCluster(data);
    cluster.commands.environment.putAll(variables);
    cluster.command("up", "--detach");
    return cluster;
  }

  /**
   * Starts the cluster as a user does, with a command in its own process. {@link #close} stops it.
   */
  Process upInAnotherProcess() throws IOException {
    ProcessBuilder up =
        new ChildJvm("-Xms0", "-Xmx128m", GarbageCollector.option(), "-XX:TieredStopAtLevel=1")
            .running(Main.class, "up", "--detach");
    up.environment().putAll(commands.environment);
    return up.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
  }

  private void command(String... arguments) {
    Result result = commands.run(arguments);
    assertThat(result.err()).isEmpty();
    assertThat(result.code()).isZero();
  }

  int ingress(int node) {
    return commands.port(node, Listener.INGRESS);
  }

  int[] ingresses() {
    return IntStream.rangeClosed(1, Settings.FIRST_NODES).map(this::ingress).toArray();
  }

  /** Waits until all nodes know the same leader, and returns its number. */
  int leader() {
    String name =
        await()
            .atMost(TIMEOUT)
            .pollInterval(POLL)
            .until(
                () -> {
                  String first = leaderIn(1);
                  return leaderIn(2).equals(first) && leaderIn(3).equals(first) ? first : "";
                },
                found -> !found.isEmpty());
    return Integer.parseInt(name.substring("node-".length()));
  }

  private String leaderIn(int node) {
    return view(node).map(view -> view.path("leader").asString("")).orElse("");
  }

  /** Returns the highest term of all nodes that answer. */
  long term() {
    return IntStream.rangeClosed(1, Settings.FIRST_NODES)
        .mapToObj(this::view)
        .flatMap(Optional::stream)
        .mapToLong(view -> view.path("term").asLong())
        .max()
        .orElseThrow();
  }

  /**
   * Returns the process of a node. Tests kill it directly and not through the launcher, so that
   * they know the exact time.
   */
  ProcessHandle process(int node) {
    Result status = commands.run("status", "--json");
    long pid = JSON.readTree(status.out()).path("nodes").path(node - 1).path("pid").asLong();
    return ProcessHandle.of(pid).orElseThrow();
  }

  /** Stops a node cleanly. Returns when its process has ended. */
  void stop(int node) {
    command("stop", Integer.toString(node));
  }

  /** Starts a node. Returns when the node has applied everything that the leader had committed. */
  void restart(int node) {
    command("start", Integer.toString(node));
    long committed = metric(leader(), "raft_commit_index").orElseThrow();
    await()
        .atMost(TIMEOUT)
        .pollInterval(POLL)
        .until(() -> metric(node, "raft_applied_index").orElse(-1L) >= committed);
  }

  /** Registers services at a node, as soon as they answer. */
  void register(String uri) {
    int port = commands.port(1, Listener.ADMIN);
    HttpRequest request =
        LocalHttp.json("POST", port, "/deployments", "{\"uri\":\"" + uri + "\"}").build();
    HttpClient http = HttpClient.newHttpClient();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> http.send(request, BodyHandlers.ofString()).statusCode(),
            status -> status == 201);
  }

  Optional<Long> metric(int node, String name) {
    return get(node, "/metrics")
        .flatMap(text -> text.lines().filter(line -> line.startsWith(name + "{")).findFirst())
        .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
  }

  private Optional<JsonNode> view(int node) {
    return get(node, "/cluster").map(JSON::readTree);
  }

  /** Returns the body of the answer; empty if the node does not answer. */
  private Optional<String> get(int node, String path) {
    URI uri = URI.create("http://127.0.0.1:" + commands.port(node, Listener.ADMIN) + path);
    try (InputStream body = uri.toURL().openStream()) {
      return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Stops the cluster and deletes its data. */
  @Override
  public void close() {
    command("down");
    command("wipe", "--yes");
  }
}
