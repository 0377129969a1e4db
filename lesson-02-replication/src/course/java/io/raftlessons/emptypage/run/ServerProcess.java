package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.network.Network;
import io.raftlessons.emptypage.replica.MainLoop;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/**
 * The main class of one server. Its arguments are the lesson, the kinds of the student's classes,
 * the number of the server, its directory, its HTTP port and the gRPC ports of all servers. Without
 * ports, the process only prints the saved state. Only the main thread calls the solution.
 *
 * <p>The process prints {@code ready HTTP_PORT}, {@code connected}, {@code leads TERM}, {@code
 * roundtrip MILLIS}, {@code entry SENTENCE} and the reports of its {@link LabServer} on its
 * standard output. It reads these lines from its standard input, and ends with that input, so it
 * cannot outlive its command:
 *
 * <ul>
 *   <li>{@code started NAME} and {@code stopped NAME}: a server has started or stopped.
 *   <li>{@code add NAME} and {@code remove NAME}: a leader changes the voters.
 *   <li>{@code slowdown FACTOR}: the {@link TickPace} has changed.
 *   <li>{@code cut} and {@code heal}: between these lines, the server exchanges only pings with its
 *       peers. The process confirms each of them by printing it.
 *   <li>{@code saved}: the process describes its saved state, and then prints this word.
 *   <li>{@code freeze}: like {@code cut}, but unconfirmed, and Raft also gets no ticks.
 * </ul>
 */
public final class ServerProcess {

  private static final int PING_TICKS = 10;
  private static final int STUCK_SECONDS = 5;
  private static final int LONGEST_CALL_SECONDS = 60; // ends an endless loop that mostly waits
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** The limit of a request in lesson 5. The ingress answers earlier, unless its ticks are late. */
  private static final Duration INGRESS_TIMEOUT = Duration.ofSeconds(8);

  /**
   * The time for which Raft's first tick waits for a peer that does not answer. The duration of
   * this server's start is added, because a machine that starts slowly also connects slowly.
   */
  private static final long CONNECT_NANOS = SECONDS.toNanos(10);

  /** The logger that prints a stack trace for each open call of a killed peer. */
  private static final Logger STREAM_ERRORS =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

  private final Program program;
  private final Class<?> raft;
  private final PrintStream reports;
  private final long createdAt = System.nanoTime();

  private final MainLoop<LabServer> loop = new MainLoop<>(Duration.ofMillis(TickPace.TICK_MILLIS));

  /** The lines of the console that wait for the next tick. Unlike packets, none may be dropped. */
  private final BlockingQueue<String> orders = new ArrayBlockingQueue<>(1_024);

  /** The number of ticks of the main loop. It stands still while a call does not return. */
  private final AtomicLong ticks = new AtomicLong();

  @SuppressWarnings("NullAway.Init") // run sets the field before the main loop starts
  private Pings pings;

  private boolean connected;
  private int reportedTerm;

  /** The length of Raft's ticks, as a multiple of 10 ms. */
  private int slowdown = 1;

  private boolean cutOff;

  /** Whether Raft gets no ticks. A frozen server is also cut off. */
  private boolean frozen;

  private ServerProcess(Program program, Class<?> raft, PrintStream reports) {
    this.program = program;
    this.raft = raft;
    this.reports = reports;
  }

  public static void main(String[] args) throws ClassNotFoundException {
    Program program = new Program(Integer.parseInt(args[0]), List.of(args[1].split(",", -1)));
    Class<?> raft = program.raftClass();
    ServerProcess process = new ServerProcess(program, raft, System.out);
    STREAM_ERRORS.setLevel(Level.SEVERE);
    System.setOut(System.err); // keeps the student's prints apart from the reports
    try {
      new Thread(process::readInput, "input").start();
      SavedState disk =
          new ServerFiles(Path.of(args[3]))
              .open(program.load("Storage"), program.load("SnapshotFile"))
              .state();
      int me = Integer.parseInt(args[2]);
      if (args.length == 4) {
        SavedText.of(disk).forEach(line -> System.err.println(Servers.name(me) + " " + line));
        Runtime.getRuntime().halt(0);
      }
      List<InetSocketAddress> servers =
          Stream.of(args)
              .skip(5)
              .map(port -> new InetSocketAddress(HttpApi.HOST, Integer.parseInt(port)))
              .toList();
      process.run(me, disk, Integer.parseInt(args[4]), servers);
    } catch (Throwable failure) { // includes a StackOverflowError of the student's class
      stop(FailureText.thrown(failure, raft));
    }
  }

  private void run(int me, SavedState disk, int httpPort, List<InetSocketAddress> servers)
      throws IOException, InterruptedException, ReflectiveOperationException {
    Consumer<Packet> inbox = packet -> loop.offer(server -> receive(packet, server));
    Network network = (Network) OwnClass.construct(program.load("Network"), me, servers, inbox);
    pings = new Pings(Servers.name(me), network::send, System::nanoTime);
    Duration timeout = program.hasStore() ? INGRESS_TIMEOUT : REQUEST_TIMEOUT;
    HttpApi http = new HttpApi(program, httpPort, timeout, new InboxBackend());
    Implementation classes = program.implementation();
    watch(Thread.currentThread());
    long timeOfNanoZero = System.currentTimeMillis() - System.nanoTime() / 1_000_000;
    LabServer.Environment environment =
        new LabServer.Environment(
            disk,
            (to, packet) -> {
              if (!cutOff) {
                network.send(to, packet);
              }
            },
            reports::println,
            new Random(),
            () -> timeOfNanoZero + System.nanoTime() / 1_000_000,
            pings::runs,
            () -> slowdown);
    LabServer server = new LabServer(program, classes, me, environment);
    reports.println("ready " + http.port());
    long readyAt = System.nanoTime();
    long connectDeadline = readyAt + CONNECT_NANOS + (readyAt - createdAt);
    loop.run(server, () -> tick(server, connectDeadline), () -> flush(server));
  }

  private void receive(Packet packet, LabServer server) {
    if (Pings.isPingOrAnswer(packet)) {
      pings.receive(packet).ifPresent(time -> reports.println("roundtrip " + time.toMillis()));
    } else if (!cutOff) {
      server.receive(packet);
    }
  }

  private final class InboxBackend implements HttpApi.Backend {
    @Override
    public void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
      enqueue(answer, server -> server.submit(request, options, answer));
    }

    @Override
    public void status(CompletableFuture<Answer> answer) {
      enqueue(answer, server -> server.status(answer));
    }

    @Override
    public void snapshot(boolean take, CompletableFuture<Answer> answer) {
      enqueue(
          answer,
          server -> {
            if (take && !server.compact()) {
              answer.complete(new Answer(500, "compact has not saved the snapshot"));
              return;
            }
            Snapshot saved = server.disk().snapshot();
            answer.completeAsync(() -> new Answer(200, SnapshotText.format(saved)));
          });
    }

    private void enqueue(CompletableFuture<Answer> answer, Consumer<LabServer> task) {
      if (!loop.tryOffer(task)) {
        answer.complete(Answer.NOT_DONE);
      }
    }
  }

  private void tick(LabServer server, long connectDeadline) {
    for (String line = orders.poll(); line != null; line = orders.poll()) {
      obey(line.split(" ", 2), server);
    }
    // A server that ticks before it can hear the leader would campaign, and depose the leader.
    if (!connected && (pings.isConnected() || System.nanoTime() - connectDeadline > 0)) {
      connected = true;
      reports.println("connected");
    }
    long tick = ticks.getAndIncrement();
    if (connected && !frozen && tick % slowdown == 0) {
      server.tickRaft();
    }
    server.tickService();
    if (tick % PING_TICKS == 0) {
      pings.pingAll();
    }
  }

  private void flush(LabServer server) {
    server.flush();
    if (server.leaderTerm() != reportedTerm) {
      reportedTerm = server.leaderTerm();
      reports.println("leads " + reportedTerm);
    }
    server.minorityEntries().takeSentences().forEach(text -> reports.println("entry " + text));
  }

  private void obey(String[] words, LabServer server) {
    switch (words[0]) {
      case "add", "remove" -> server.changeVoter(Servers.number(words[1]), words[0].equals("add"));
      case "slowdown" -> slowdown = Integer.parseInt(words[1]);
      case "cut", "freeze", "heal" -> changeNetwork(words[0], server);
      case "started" -> pings.started(words[1]);
      case "stopped" -> pings.stopped(words[1]);
      case "saved" -> {
        SavedText.of(server.disk()).forEach(text -> reports.println("entry " + text));
        reports.println("saved");
      }
      default -> throw new IllegalArgumentException("unknown order " + words[0]);
    }
  }

  private void readInput() {
    try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        orders.put(line);
      }
      Runtime.getRuntime().halt(0);
    } catch (IOException | InterruptedException e) {
      stop("cannot read its input: " + e.getMessage());
    }
  }

  private void changeNetwork(String command, LabServer server) {
    cutOff = !command.equals("heal");
    frozen = command.equals("freeze");
    server.minorityEntries().setCutOff(command.equals("cut"));
    if (!frozen) {
      reports.println(command);
    }
  }

  /** Stops the process if the main loop stands still. Waiting for a processor does not count. */
  private void watch(Thread main) {
    Runnable check =
        new Runnable() {
          private TestTimeLimit.Watch watch = new TestTimeLimit.Watch(main);
          private long seenTicks;
          private int seconds;

          @Override
          public void run() {
            if (seenTicks != ticks.get()) {
              seenTicks = ticks.get();
              seconds = 0;
              watch = new TestTimeLimit.Watch(main);
            } else if (++seconds == LONGEST_CALL_SECONDS
                || watch.isOver(SECONDS.toNanos(STUCK_SECONDS))) {
              stop(FailureText.stuck(seconds, main.getStackTrace(), raft));
            }
          }
        };
    Future<?> unused =
        Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(check, 1, 1, SECONDS);
  }

  private static void stop(String reason) {
    System.err.println(reason);
    Runtime.getRuntime().halt(1);
  }
}
