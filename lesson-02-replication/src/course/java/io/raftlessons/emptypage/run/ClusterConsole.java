package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs the commands that the student types while the servers run. */
final class ClusterConsole {
  static final String COMMANDS =
      """
        put color blue   writes a value
        get color        reads it
        kill             kills the leader like a crash. 'kill s1' kills server s1
        start            starts the killed servers again. 'start s1' starts only s1
        status           shows which servers run, and which one leads
        quit             stops all servers, like Ctrl-C. The data stays
      """;

  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);
  private static final int HTTP_TIMEOUT_MILLIS = 10_000;

  private final LocalCluster cluster;
  private final PrintStream out;

  ClusterConsole(LocalCluster cluster, PrintStream out) {
    this.cluster = cluster;
    this.out = out;
  }

  /** Waits for the first leader, and prints what to try. Returns false if none is elected. */
  boolean welcome() throws InterruptedException {
    if (cluster.awaitLeader(ELECTION_TIMEOUT).isEmpty()) {
      out.println("No leader was elected. Run ./lab raft 1 to find the reason.");
      return false;
    }
    out.print("\nType these commands here. Try put, kill, get and start, in this order:\n");
    out.print(COMMANDS);
    anyServer()
        .flatMap(cluster::url)
        .ifPresent(
            url ->
                out.printf(
                    "Each server also answers in a second terminal:%n"
                        + "  curl -X PUT %1$s/kv/color -d blue%n  curl %1$s/kv/color%n%n",
                    url));
    return true;
  }

  /** Runs a typed line. Returns false if the student wants to quit. */
  boolean run(String line) throws IOException, InterruptedException {
    List<String> words = List.of(line.strip().split("\\s+", 3));
    List<String> arguments = words.subList(1, words.size());
    try {
      switch (words.get(0)) {
        case "" -> {}
        case "put" -> request("PUT", arguments, 2, "put color blue");
        case "get" -> request("GET", arguments, 1, "get color");
        case "kill" -> kill(servers(arguments));
        case "start" -> start(servers(arguments));
        case "status" -> StoreServer.NAMES.forEach(name -> out.println(cluster.describe(name)));
        case "help" -> out.print(COMMANDS);
        case "quit", "exit" -> {
          return false;
        }
        default -> out.print("There is no command '" + words.get(0) + "'. Type:\n" + COMMANDS);
      }
    } catch (UsageException e) {
      out.println(e.getMessage());
    }
    return true;
  }

  private static List<String> servers(List<String> arguments) {
    List<String> names =
        arguments.stream().flatMap(text -> List.of(text.split("\\s+")).stream()).toList();
    for (String name : names) {
      if (!StoreServer.NAMES.contains(name)) {
        throw new UsageException(
            "There is no server '" + name + "'. The servers are s0, s1 and s2.");
      }
    }
    return names;
  }

  private void kill(List<String> named) throws InterruptedException {
    for (String name : named.isEmpty() ? List.of(leader()) : named) {
      out.println(name + (cluster.kill(name) ? " was killed" : " does not run"));
    }
    if (cluster.running().size() <= StoreServer.NAMES.size() / 2) {
      out.println("No majority runs, so no command can be committed. Type start.");
    }
  }

  private String leader() throws InterruptedException {
    return cluster
        .awaitLeader(ELECTION_TIMEOUT)
        .orElseThrow(() -> new UsageException("There is no leader. Name a server: kill s0"));
  }

  private void start(List<String> named) throws IOException, InterruptedException {
    List<String> stopped =
        StoreServer.NAMES.stream()
            .filter(name -> named.isEmpty() || named.contains(name))
            .filter(name -> !cluster.running().contains(name))
            .toList();
    out.println(
        stopped.isEmpty()
            ? "There is nothing to start. Type status."
            : "Starting " + String.join(", ", stopped) + " ...");
    cluster.start(stopped);
  }

  private Optional<String> anyServer() {
    return cluster.running().stream().filter(name -> cluster.url(name).isPresent()).findFirst();
  }

  private void request(String method, List<String> arguments, int expected, String example) {
    if (arguments.size() != expected) {
      throw new UsageException("Type the command like this: " + example);
    }
    if (!HttpApi.KEY.matcher(arguments.get(0)).matches()) {
      throw new UsageException(HttpApi.KEY_RULE);
    }
    String name = anyServer().orElse("");
    String url =
        cluster.url(name).orElseThrow(() -> new UsageException("No server runs. Type start."));
    try {
      String value = expected == 2 ? arguments.get(1) : "";
      Answer answer = call(method, url + HttpApi.PATH + arguments.get(0), value.getBytes(UTF_8));
      out.println(name + " answers: " + answer.text());
    } catch (IOException e) {
      out.println(name + " did not answer: " + e.getMessage() + ". Type status.");
    }
  }

  /** Sends an HTTP request, and returns the answer without its last line break. */
  static Answer call(String method, String url, byte[] body) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setRequestMethod(method);
      connection.setConnectTimeout(HTTP_TIMEOUT_MILLIS);
      connection.setReadTimeout(HTTP_TIMEOUT_MILLIS);
      if (body.length > 0) {
        connection.setDoOutput(true);
        try (OutputStream request = connection.getOutputStream()) {
          request.write(body);
        }
      }
      int status = connection.getResponseCode();
      InputStream error = connection.getErrorStream();
      try (InputStream response = error == null ? connection.getInputStream() : error) {
        return new Answer(
            status, new String(response.readAllBytes(), UTF_8).replaceFirst("\n\\z", ""));
      }
    } finally {
      connection.disconnect();
    }
  }
}
