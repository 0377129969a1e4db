package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparingInt;

import io.raftlessons.course.UsageException;
import io.raftlessons.runtime.FreePorts;
import io.raftlessons.runtime.GarbageCollector;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Starts and kills the {@link ServerProcess}es, and prints their reports. Thread-safe. */
public final class LocalCluster implements AutoCloseable {
  static final String NO_MAJORITY =
      "No majority runs, so no leader can be elected and no command can be committed. Type start.";

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final int MAX_PORT = 65_535;
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms0", // cancels an initial heap in JAVA_TOOL_OPTIONS, which may exceed -Xmx
          "-Xmx256m",
          GarbageCollector.option(),
          "-XX:TieredStopAtLevel=1",
          "-ea",
          "-Dfile.encoding=UTF-8",
          "-Dstdout.encoding=UTF-8",
          "-Dstderr.encoding=UTF-8",
          "--enable-native-access=ALL-UNNAMED"); // for Netty, or JDK 24 and later warn

  /** A running process and its reports. The lock of the cluster guards the fields. */
  private static final class Server {
    final String name;
    final Process process;
    final PrintStream input;

    /** The HTTP port; 0 until the server is ready. */
    int httpPort;

    /** Whether the console waits for the description of the saved state. */
    boolean describing;

    /** Whether the server has reached its peers, or has stopped waiting for them. */
    boolean connected;

    /** Whether the student has cut the server off from all others. */
    boolean cutOff;

    /** The term in which the server leads; 0 if it does not lead. */
    int leaderTerm;

    /** The index of the saved snapshot; 0 if there is none. */
    int snapshotIndex;

    Server(String name, Process process) {
      this.name = name;
      this.process = process;
      input = new PrintStream(process.getOutputStream(), true, UTF_8);
    }
  }

  private final Program program;
  private final String classPath;
  private final ClusterData data;
  private final int firstPort;
  private final PrintStream out;
  private final Map<String, Server> running = new TreeMap<>();
  private final TickPace pace = new TickPace(System::nanoTime);

  /** The gRPC port of each server that can exist. A server keeps its port when it restarts. */
  private final List<Integer> grpcPorts = new ArrayList<>();

  private boolean closed;

  /** The number of servers that have stopped without being killed. */
  private int failures;

  /**
   * @param firstPort the HTTP port of s0, which those of the others follow; 0 for any free ports
   */
  public LocalCluster(
      Program program, String classPath, ClusterData data, int firstPort, PrintStream out) {
    this.program = program;
    this.classPath = classPath;
    this.data = data;
    this.firstPort = firstPort;
    this.out = out;
  }

  /**
   * Starts the servers that do not run, and waits until each one is ready or has stopped. If a
   * majority runs, also waits until the servers have reached each other or a timeout has passed.
   * Skips a server that has lost its directory, and says so.
   *
   * @throws UsageException if a port is in use
   */
  public synchronized void start(List<String> names) throws IOException, InterruptedException {
    List<String> stopped = names.stream().filter(name -> !running.containsKey(name)).toList();
    requireFreePorts(stopped);
    for (String name : closed ? List.<String>of() : stopped) {
      if (data.isLost(name)) {
        out.println(
            name
                + " has lost its directory and stays down: it has forgotten its vote and its log."
                + (data.voters().contains(name)
                    ? " To replace it, type 'remove " + name + "' and then 'add'."
                    : ""));
        continue;
      }
      Server server = new Server(name, launch(name));
      running.put(name, server);
      Process process = server.process;
      follow(process.inputReader(UTF_8), line -> onReport(server, line), () -> {});
      follow(
          process.errorReader(UTF_8),
          line -> out.println(name + ": " + line),
          () -> onExit(server));
    }
    await(START_TIMEOUT, () -> running.values().stream().allMatch(each -> each.httpPort != 0));
    if (hasMajority()) {
      // On a slow machine, connecting would use up the whole timeout of the next request.
      awaitConnections();
    }
  }

  private int httpPort(String name) {
    return firstPort == 0 ? 0 : firstPort + Servers.number(name);
  }

  /** Throws a {@link UsageException} that names each busy HTTP port of these servers. */
  public void requireFreePorts(List<String> names) throws IOException {
    List<String> problems = new ArrayList<>();
    for (String name : names) {
      portProblem(httpPort(name)).ifPresent(problems::add);
    }
    if (!problems.isEmpty()) {
      throw new UsageException(
          String.join("\n", problems)
              + "\nStop the other program, or start with free ports:\n  ./lab run --port 0"
              + (program.mine().isEmpty() ? " --reference" : ""));
    }
  }

  private static Optional<String> portProblem(int port) throws IOException {
    if (port > MAX_PORT) {
      throw new UsageException("there is no port " + port + ". Start with a lower --port");
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return Optional.empty();
    } catch (BindException e) {
      return Optional.of("cannot use port " + port + ": " + e.getMessage());
    }
  }

  /** Prints what a server has saved. A short-lived process reads the files of a stopped server. */
  void printSaved(String name) throws IOException, InterruptedException {
    synchronized (this) {
      Server server = running.get(name);
      if (server != null) {
        server.describing = true;
        server.input.println("saved");
        await(START_TIMEOUT, () -> !server.describing || !running.containsValue(server));
        return;
      }
    }
    if (!data.files(name).exist()) {
      out.println(name + " has no files");
      return;
    }
    Process reader = java(name).redirectErrorStream(true).start();
    try (BufferedReader lines = reader.inputReader(UTF_8)) {
      lines.lines().forEach(out::println);
    }
    reader.waitFor();
  }

  private Process launch(String name) throws IOException {
    while (grpcPorts.size() < program.serverNames().size()) {
      int port = FreePorts.next();
      if (port < firstPort || port >= firstPort + program.serverNames().size()) {
        grpcPorts.add(port);
      }
    }
    ProcessBuilder builder = java(name);
    builder.command().add(Integer.toString(httpPort(name)));
    grpcPorts.forEach(port -> builder.command().add(port.toString()));
    return builder.start();
  }

  private ProcessBuilder java(String name) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.add(ServerProcess.class.getName());
    command.add(Integer.toString(program.lesson()));
    command.add(program.mine().isEmpty() ? "none" : String.join(",", program.mine()));
    command.add(Integer.toString(Servers.number(name)));
    command.add(data.directory().resolve(name).toString());
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("CLASSPATH", classPath); // Windows limits the command line
    return builder;
  }

  /** Passes on the lines of a process, on a thread of their own. */
  private static void follow(BufferedReader reader, Consumer<String> lines, Runnable atEnd) {
    Runnable read =
        () -> {
          try (reader) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
              lines.accept(line);
            }
          } catch (IOException closedByKill) {
            // Killing a process closes its streams, which is the same as their end.
          }
          atEnd.run();
        };
    Thread thread = new Thread(read, "server output");
    thread.setDaemon(true);
    thread.start();
  }

  private synchronized void onReport(Server server, String line) {
    if (!running.containsValue(server)) {
      return;
    }
    String[] words = line.split(" ", -1);
    switch (words[0]) {
      case "ready" -> {
        server.httpPort = Integer.parseInt(words[1]);
        out.println(describe(server.name));
        server.input.println("slowdown " + pace.slowdown());
        for (Server peer : running.values()) {
          if (peer.httpPort != 0) {
            peer.input.println("started " + server.name);
            server.input.println("started " + peer.name);
          }
        }
      }
      case "leads" -> {
        if (server.leaderTerm != 0) {
          out.println(server.name + " steps down as the leader of term " + server.leaderTerm);
        }
        server.leaderTerm = Integer.parseInt(words[1]);
        if (server.leaderTerm != 0) {
          out.println(server.name + " is the leader of term " + server.leaderTerm);
        }
      }
      case "cut" -> {
        server.cutOff = true;
        out.println(server.name + " is cut off from the other servers. Clients still reach it");
      }
      case "heal" -> {
        server.cutOff = false;
        out.println(server.name + " is connected again");
      }
      case "entry" -> out.println(server.name + line.substring(words[0].length()));
      case "saved" -> server.describing = false;
      case "connected" -> server.connected = true;
      case "roundtrip" -> noteRoundTrip(Long.parseLong(words[1]));
      case "voters" -> noteVoters(Integer.parseInt(words[1]), List.of(words[2].split(",")));
      case "snapshot" -> server.snapshotIndex = Integer.parseInt(words[1]);
      case "installed" ->
          out.println(server.name + " has caught up from a snapshot up to index " + words[1]);
      default -> out.println(server.name + ": " + line); // a warning of the JVM
    }
    notifyAll();
  }

  private void noteRoundTrip(long millis) {
    int before = pace.slowdown();
    pace.measured(millis).ifPresent(out::println);
    if (pace.slowdown() != before) {
      tellAll("slowdown " + pace.slowdown());
    }
  }

  private void tellAll(String line) {
    running.values().stream()
        .filter(server -> server.httpPort != 0)
        .forEach(server -> server.input.println(line));
  }

  private void noteVoters(int index, List<String> voters) {
    try {
      if (data.noteVoters(index, voters)) {
        out.println(describeVoters());
      }
    } catch (IOException e) {
      out.println("Cannot note the voters for the next run: " + e.getMessage());
    }
  }

  private synchronized void onExit(Server server) {
    if (running.remove(server.name, server)) {
      server.process.destroyForcibly();
      failures++;
      tellAll("stopped " + server.name);
      out.println(server.name + " has stopped");
      notifyAll();
    }
  }

  /** Kills a server like a crash, and waits for its end. Returns false if it does not run. */
  public synchronized boolean kill(String name) {
    Server server = running.remove(name);
    if (server != null) {
      server.process.destroyForcibly().onExit().join();
      tellAll("stopped " + name);
    }
    return server != null;
  }

  public synchronized List<String> running() {
    return List.copyOf(running.keySet());
  }

  /** Returns the running servers that the student has cut off. */
  synchronized List<String> cutOff() {
    return running.values().stream().filter(each -> each.cutOff).map(each -> each.name).toList();
  }

  /** Returns the running servers that are not cut off. */
  synchronized List<String> reachable() {
    return running().stream().filter(name -> !cutOff().contains(name)).toList();
  }

  /** Returns the servers that consider themselves the leader. */
  public synchronized List<String> leaders() {
    return running.values().stream()
        .filter(each -> each.leaderTerm != 0)
        .map(each -> each.name)
        .toList();
  }

  synchronized int failures() {
    return failures;
  }

  /** Returns the voters that accept requests and are not cut off. */
  public synchronized List<String> readyVoters() {
    return data.voters().stream()
        .filter(reachable()::contains)
        .filter(name -> url(name).isPresent())
        .toList();
  }

  synchronized boolean hasMajority() {
    return Servers.isMajority(reachable(), data.voters());
  }

  /** Returns whether the other servers could elect a leader without this one. */
  public synchronized boolean hasMajorityWithout(String name) {
    List<String> others = reachable().stream().filter(other -> !other.equals(name)).toList();
    return Servers.isMajority(others, data.voters());
  }

  /** Throws a {@link UsageException} unless a majority of the voters runs and is connected. */
  public void requireMajority() {
    if (!hasMajority()) {
      throw new UsageException(
          Servers.isMajority(running(), data.voters())
              ? "No majority is connected, so no command can be committed. Type heal."
              : NO_MAJORITY);
    }
  }

  /** Returns the server with the newest snapshot, if that snapshot goes beyond an index. */
  public synchronized Optional<String> withSnapshotAfter(int index) {
    return running.values().stream()
        .filter(server -> server.snapshotIndex > index)
        .max(comparingInt(server -> server.snapshotIndex))
        .map(server -> server.name);
  }

  /** Sends a line to the input of a server, if the server runs. */
  public synchronized void tell(String name, String line) {
    Server server = running.get(name);
    if (server != null) {
      server.input.println(line);
    }
  }

  /** Reads a key through a server. Returns true if the cluster has answered. */
  public boolean read(String name) {
    return url(name)
        .map(url -> HttpCalls.attempt("GET", url + HttpApi.PATH + "color", "").status())
        .filter(status -> status == 200 || status == 404)
        .isPresent();
  }

  /** Waits until each running server has reached its peers. */
  public synchronized void awaitConnections() throws InterruptedException {
    await(START_TIMEOUT, () -> running.values().stream().allMatch(server -> server.connected));
  }

  /** Returns the leader with the highest term. Waits for one while a majority runs. */
  public synchronized Optional<String> awaitLeader(Duration timeout) throws InterruptedException {
    if (leader().isEmpty() && hasMajority()) {
      awaitConnections(); // Raft gets no ticks before that, so the election has not begun
    }
    await(timeout, () -> leader().isPresent() || !hasMajority());
    return leader();
  }

  /** Waits until another server is the leader with the highest term. Returns false if none is. */
  public synchronized boolean awaitSuccessor(String name, Duration timeout)
      throws InterruptedException {
    return await(timeout, () -> leader().filter(other -> !other.equals(name)).isPresent());
  }

  private Optional<String> leader() {
    return running.values().stream()
        .filter(server -> server.leaderTerm != 0 && data.wanted().contains(server.name))
        .max(comparingInt(server -> server.leaderTerm))
        .map(server -> server.name);
  }

  /** Returns the URL of a server; empty unless the server is ready. */
  public synchronized Optional<String> url(String name) {
    return Optional.ofNullable(running.get(name))
        .filter(server -> server.httpPort != 0)
        .map(server -> "http://" + HttpApi.HOST + ":" + server.httpPort);
  }

  /** Returns a line that says whether a server runs, where, and whether it leads. */
  synchronized String describe(String name) {
    Server server = running.get(name);
    if (server == null) {
      return name + (data.isLost(name) ? " has lost its directory" : " does not run");
    }
    return String.format(
        Locale.ROOT,
        "%s runs at %s as process %d%s%s%s",
        name,
        url(name).orElse("no address yet"),
        server.process.pid(),
        server.snapshotIndex == 0 ? "" : ", with a snapshot up to index " + server.snapshotIndex,
        server.cutOff ? ", is cut off" : "",
        server.leaderTerm == 0 ? "" : ", and leads term " + server.leaderTerm);
  }

  String describeVoters() {
    return "The voters are " + String.join(", ", data.voters());
  }

  /** Waits until a report makes a condition true. Returns false after the timeout. */
  public synchronized boolean await(Duration timeout, BooleanSupplier condition)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean() && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    return condition.getAsBoolean();
  }

  @Override
  public synchronized void close() {
    closed = true;
    running().forEach(this::kill);
    notifyAll();
  }
}
