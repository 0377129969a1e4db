package ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/** Starts, kills and calls up to four server processes, which have the numbers 1 to 4. */
final class Servers implements AutoCloseable {
  /** The minimum number of log entries that stay after a snapshot. */
  static final int TRAILING = 20;

  private static final Duration LIMIT = Duration.ofMinutes(5);

  record Reply(int status, String text) {}

  final Path directory;
  final int firstPort = freePorts();
  private final Map<Integer, Process> processes = new ConcurrentSkipListMap<>();

  Servers(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
  }

  static ConditionFactory patiently(String goal) {
    return await(goal)
        .atMost(LIMIT)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20));
  }

  void start(int... numbers) throws IOException {
    for (int number : numbers) {
      ProcessBuilder server = LedgerCluster.server(directory, firstPort, number);
      // A killed process leaves its copy of SQLite's native library in the temporary directory.
      server
          .command()
          .addAll(
              1,
              List.of(
                  "-Djava.io.tmpdir=" + directory,
                  "-Dledger.trailing=" + TRAILING,
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+ExitOnOutOfMemoryError"));
      processes.put(
          number,
          server.redirectErrorStream(true).redirectOutput(logFile(number).toFile()).start());
    }
  }

  /** Ends a process as {@code kill -9} does. */
  void kill(int number) {
    processes.remove(number).destroyForcibly().onExit().join();
  }

  List<Integer> running() {
    return List.copyOf(processes.keySet());
  }

  /** Returns the output of a server since its latest start. */
  String log(int number) throws IOException {
    return Files.readString(logFile(number));
  }

  private Path logFile(int number) {
    return directory.resolve("s" + number + ".log");
  }

  /** Repeats a request until the server, or the leader that it names, gives a final answer. */
  Reply call(int number, String method, String path, String body) {
    return call(() -> number, method, path, body);
  }

  /** Repeats a request until it has a final answer, and chooses a server for each attempt. */
  Reply call(IntSupplier server, String method, String path, String body) {
    return patiently(method + " " + path)
        .failFast(this::requireNoCrash)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> send(server.getAsInt(), method, path, body), reply -> reply.status() != 503);
  }

  String get(int number, String path) {
    return call(number, "GET", path, "").text();
  }

  private void requireNoCrash() throws IOException {
    for (var process : processes.entrySet()) {
      if (!process.getValue().isAlive() && processes.containsValue(process.getValue())) {
        throw new AssertionError("A server has stopped by itself:\n" + log(process.getKey()));
      }
    }
  }

  private Reply send(int number, String method, String path, String body) throws IOException {
    int port = firstPort + number - 1 + HttpApi.PORT_OFFSET;
    URI uri = URI.create("http://" + LedgerServer.HOST + ":" + port + path);
    var http = (HttpURLConnection) uri.toURL().openConnection();
    http.setRequestMethod(method);
    http.setReadTimeout((int) LIMIT.toMillis());
    if (!body.isEmpty()) {
      http.setDoOutput(true);
      http.getOutputStream().write(body.getBytes(UTF_8));
    }
    int status = http.getResponseCode();
    try (InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream()) {
      String text = in == null ? "" : new String(in.readAllBytes(), UTF_8);
      if (!text.endsWith("\n")) {
        throw new IOException("The server ended during its answer.");
      }
      return new Reply(status, text.strip());
    }
  }

  /** Returns the first of four free ports whose HTTP ports are free too. */
  private static int freePorts() {
    return ThreadLocalRandom.current()
        .ints(100, 10_000, 14_000)
        .filter(
            first ->
                IntStream.range(first, first + 4)
                    .allMatch(port -> isFree(port) && isFree(port + HttpApi.PORT_OFFSET)))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getByName(LedgerServer.HOST))) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }

  @Override
  public void close() {
    running().forEach(this::kill);
  }
}
