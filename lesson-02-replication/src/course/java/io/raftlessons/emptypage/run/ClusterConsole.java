package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the commands that the student types while the servers run. */
final class ClusterConsole {
  private static final String COMMANDS =
      """
        put color blue   writes a value
        get color        reads it. 'get @s1 color' and 'put @s1 color red' ask server s1
        kill             kills the leader like a crash. 'kill s1' kills server s1
        start            starts the killed servers again. 'start s1' starts only s1
        cut              cuts the leader off from the other servers. 'cut s1' cuts s1 off
        heal             connects all servers again. 'heal s1' connects only s1
        status           shows which servers run, and which one leads
        saved            shows each server's saved term, vote and last entries. Also 'saved s1'
      """;
  private static final String MEMBER_COMMANDS =
      """
        add              starts a new server and makes it a voter. 'add s3' names it
        remove           removes the leader from the voters. 'remove s1' removes s1
      """;
  private static final String SNAPSHOT_COMMANDS = "  fill 300         writes 300 values\n";
  private static final String STORE_COMMANDS =
      """
        append color ish appends to a value
        chaos            causes faults and checks all answers. 'chaos 60' has 60 seconds of faults
        bench 32         lets 32 clients write for 5 seconds, and shows the rate
        wipe             deletes the directories of all servers, and comes back from S3
      """;
  private static final String QUIT =
      "  quit             stops all servers, like Ctrl-C. The data stays\n";

  private static final String NEEDS_THE_LOG =
      "If ./lab raft 2 does not pass yet, put and get lack the commit of chapter 5.";

  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

  /** With check-quorum, leaders step down until the new processes answer quickly. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  private static final int MAX_FILL = 100_000;
  private static final int MAX_CHAOS_SECONDS = 600;

  private final Program program;
  private final ClusterData data;
  private final LocalCluster cluster;
  private final PrintStream out;
  private final VoterChanges changes;

  /** Empty before lesson 5. */
  private final Optional<Finale.Uploads> backup;

  ClusterConsole(
      Program program,
      ClusterData data,
      LocalCluster cluster,
      Optional<Finale.Uploads> backup,
      PrintStream out) {
    this.program = program;
    this.data = data;
    this.cluster = cluster;
    this.backup = backup;
    this.out = out;
    changes = new VoterChanges(program, data, cluster, out);
  }

  /** Returns the commands of a lesson, one on each line. */
  static String commands(Program program) {
    return COMMANDS
        + (program.hasMembers() ? MEMBER_COMMANDS : "")
        + (program.hasSnapshots() ? SNAPSHOT_COMMANDS : "")
        + (program.hasStore() ? STORE_COMMANDS : "")
        + QUIT;
  }

  /** Waits for the first leader. Returns false if none is elected. */
  boolean awaitFirstLeader() throws InterruptedException {
    if (cluster.awaitLeader(program.hasMembers() ? START_TIMEOUT : ELECTION_TIMEOUT).isEmpty()) {
      out.println("No leader was elected. Run ./lab raft 1 to find the reason.");
      return false;
    }
    return true;
  }

  /** Prints what to try. */
  void welcome() {
    String tour =
        switch (program.lesson()) {
          case 2 -> program.mayOnlyElect() ? "kill, status and start" : "put, kill, get and start";
          case 3 -> "put, add, remove, get and status";
          case 4 -> "kill, fill 300, start and status";
          default -> "put, chaos, wipe and get";
        };
    out.print("\nType these commands here. Try " + tour + ", in this order:\n");
    out.print(commands(program));
    anyServer().flatMap(cluster::url).ifPresent(this::printCurlCommands);
  }

  private void printCurlCommands(String url) {
    out.println("Each server also answers in a second terminal:");
    out.printf("  curl -X PUT %1$s/kv/color -d blue%n  curl %1$s/kv/color%n", url);
    if (program.hasStore()) {
      out.println("This append counts once, even if you repeat it at another server:");
      out.printf("  curl %s/kv/color -H \"Idempotency-Key: try-1\" -d ish%n", url);
    }
    out.println();
  }

  /** Runs a typed line. Returns false if the student wants to quit. */
  boolean run(String line) throws IOException, InterruptedException {
    List<String> words = List.of(line.strip().split("\\s+", 3));
    List<String> arguments = words.subList(1, words.size());
    String command = words.get(0);
    if (!command.matches("|help|exit")
        && commands(program).lines().noneMatch(each -> each.startsWith("  " + command + " "))) {
      out.print("There is no command '" + command + "'. Type:\n" + commands(program));
      return true;
    }
    try {
      switch (command) {
        case "put" -> request("PUT", arguments, 2, "put color blue");
        case "get" -> request("GET", arguments, 1, "get color");
        case "append" -> request("POST", arguments, 2, "append color ish");
        case "kill" -> kill(servers(arguments));
        case "start" -> start(servers(arguments));
        case "cut" -> cut(servers(arguments));
        case "heal" -> heal(servers(arguments));
        case "status" -> status();
        case "saved" -> saved(servers(arguments));
        case "add" -> changes.add(oneServer(arguments).orElseGet(changes::nextServer));
        case "remove" -> remove(oneServer(arguments));
        case "fill" -> fill(number(arguments, MAX_FILL, "fill 300"));
        case "chaos" ->
            chaos(
                arguments.isEmpty()
                    ? Workloads.CHAOS_SECONDS
                    : number(arguments, MAX_CHAOS_SECONDS, "chaos 60"));
        case "bench" -> bench(number(arguments, Bench.MAX_CLIENTS, "bench 32"));
        case "wipe" -> backup.orElseThrow().wipe();
        case "help" -> out.print(commands(program));
        case "quit", "exit" -> {
          return false;
        }
        default -> {} // an empty line
      }
    } catch (UsageException e) {
      out.println(e.getMessage());
    }
    return true;
  }

  private static int number(List<String> arguments, int max, String example) {
    String text = String.join(" ", arguments);
    if (!text.matches("[1-9]\\d{0,8}") || Integer.parseInt(text) > max) {
      throw new UsageException("Give a number from 1 to " + max + ", like this: " + example);
    }
    return Integer.parseInt(text);
  }

  private List<String> servers(List<String> arguments) {
    List<String> names = arguments.stream().flatMap(text -> Stream.of(text.split("\\s+"))).toList();
    for (String name : names) {
      if (!program.serverNames().contains(name)) {
        throw new UsageException(
            "There is no server '%s'. The servers are %s."
                .formatted(name, program.hasMembers() ? "s0 to s6" : "s0, s1 and s2"));
      }
    }
    return names;
  }

  private Optional<String> oneServer(List<String> arguments) {
    if (arguments.size() > 1) {
      throw new UsageException("Name one server. The voters change one at a time.");
    }
    return servers(arguments).stream().findFirst();
  }

  private void kill(List<String> named) throws InterruptedException {
    for (String name : named.isEmpty() ? List.of(leader("kill")) : named) {
      out.println(name + (cluster.kill(name) ? " was killed" : " does not run"));
    }
    cluster.requireMajority();
  }

  private void cut(List<String> named) throws InterruptedException {
    for (String name : named.isEmpty() ? List.of(leader("cut")) : named) {
      if (!cluster.running().contains(name)) {
        throw new UsageException(name + " does not run. Type status.");
      }
      cluster.tell(name, "cut");
      cluster.await(ELECTION_TIMEOUT, () -> !cluster.reachable().contains(name));
    }
    cluster.requireMajority();
    if (!cluster.await(ELECTION_TIMEOUT, () -> !cluster.cutOff().containsAll(cluster.leaders()))) {
      out.println("The other servers have elected no leader. Run ./lab raft to find the reason.");
    }
    out.println(
        "'put @cut color red' asks the server that is cut off, 'put color green' the others.");
  }

  private void heal(List<String> named) throws InterruptedException {
    List<String> names =
        cluster.cutOff().stream().filter(name -> named.isEmpty() || named.contains(name)).toList();
    if (names.isEmpty()) {
      throw new UsageException("There is nothing to heal. Type status.");
    }
    names.forEach(name -> cluster.tell(name, "heal"));
    cluster.await(
        ELECTION_TIMEOUT,
        () ->
            names.stream().noneMatch(cluster.cutOff()::contains)
                && cluster.leaders().stream().filter(cluster.reachable()::contains).count() <= 1);
  }

  private String leader(String command) throws InterruptedException {
    return cluster
        .awaitLeader(ELECTION_TIMEOUT)
        .orElseThrow(
            () -> new UsageException("There is no leader. Name a server: " + command + " s0"));
  }

  private void start(List<String> named) throws IOException, InterruptedException {
    if (backup.isPresent() && cluster.running().isEmpty() && data.isEmpty()) {
      backup.get().restore();
    }
    for (String name : named) {
      if (!data.used().contains(name)) {
        throw new UsageException(name + " is not in the cluster. Type: add " + name);
      }
    }
    List<String> stopped =
        (named.isEmpty() ? data.wanted() : named)
            .stream().distinct().filter(name -> !cluster.running().contains(name)).toList();
    out.println(
        stopped.isEmpty()
            ? "There is nothing to start. Type status."
            : "Starting " + String.join(", ", stopped) + " ...");
    cluster.start(stopped);
  }

  private void status() {
    for (String name : program.serverNames()) {
      if (data.wanted().contains(name) || cluster.running().contains(name)) {
        out.println(cluster.describe(name));
      }
    }
    if (program.hasMembers()) {
      out.println(cluster.describeVoters());
    }
    backup.ifPresent(s3 -> out.println(s3.describe()));
  }

  private void saved(List<String> named) throws IOException, InterruptedException {
    for (String name : named.isEmpty() ? data.wanted() : named) {
      cluster.printSaved(name);
    }
  }

  private void remove(Optional<String> named) throws InterruptedException {
    changes.remove(named.isPresent() ? named.get() : leader("remove"));
    cluster.awaitLeader(ELECTION_TIMEOUT);
  }

  private void fill(int count) throws InterruptedException {
    cluster.requireMajority();
    new Workloads(cluster, out).fill(count);
  }

  private void bench(int clients) throws InterruptedException {
    cluster.requireMajority();
    String leader =
        cluster
            .awaitLeader(ELECTION_TIMEOUT)
            .orElseThrow(() -> new UsageException("There is no leader. Type status."));
    new Bench(cluster, out).run(clients, leader);
  }

  /** Returns true if all answers to the test clients are linearizable. */
  boolean chaos(int seconds) throws IOException, InterruptedException {
    if (!cluster.cutOff().isEmpty()) {
      heal(List.of());
    }
    cluster.start(data.wanted());
    cluster.requireMajority();
    return Finale.load().chaos(cluster, out, seconds);
  }

  private Optional<String> anyServer() {
    return cluster.readyVoters().stream().findFirst();
  }

  /** Returns the server that the word after an {@code @} names. */
  private String addressed(String word) {
    if (word.equals("cut")) {
      return cluster.cutOff().stream()
          .findFirst()
          .orElseThrow(() -> new UsageException("No server is cut off. Type cut first."));
    }
    String name = servers(List.of(word)).get(0);
    if (cluster.url(name).isEmpty()) {
      throw new UsageException(name + " does not run. Type status.");
    }
    return name;
  }

  private void request(String method, List<String> words, int expected, String example) {
    boolean namesServer = words.size() == 2 && words.get(0).startsWith("@");
    List<String> arguments = namesServer ? List.of(words.get(1).split("\\s+", 2)) : words;
    if (arguments.size() != expected) {
      throw new UsageException("Type the command like this: " + example);
    }

    String name =
        namesServer
            ? addressed(words.get(0).substring(1))
            : anyServer().or(() -> cluster.cutOff().stream().findFirst()).orElse("");
    String url =
        cluster.url(name).orElseThrow(() -> new UsageException("No server runs. Type start."));
    String value = expected == 2 ? arguments.get(1) : "";
    String key = URLEncoder.encode(arguments.get(0), UTF_8);
    Answer answer = HttpCalls.attempt(method, url + HttpApi.PATH + key, value);
    if (answer.status() == 503 && cluster.cutOff().contains(name)) {
      // The cut explains the timeout, so the advice to look for a mistake would mislead.
      out.println(name + " answers: " + answer.text().replaceFirst(" Check that .*", ""));
      return;
    }
    out.println(
        answer.status() == HttpCalls.NO_ANSWER
            ? name + " did not answer: " + answer.text() + ". Type status."
            : name + " answers: " + answer.text());
    if (answer.status() == 503 && program.mayOnlyElect() && cluster.hasMajority()) {
      out.println(NEEDS_THE_LOG);
    }
  }
}
