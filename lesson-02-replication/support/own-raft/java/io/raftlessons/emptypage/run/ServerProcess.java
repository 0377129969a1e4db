package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.runtime.GrpcOptions;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.wire.Envelope;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The main class of one server. Its arguments are the lesson, the kinds of the student's classes,
 * the number of the server, its directory and its HTTP port. Only the main thread calls the
 * solution.
 *
 * <p>The process prints {@code ready HTTP_PORT RAFT_PORT}, {@code connected}, {@code leads TERM},
 * {@code roundtrip MILLIS}, {@code entry SENTENCE} and the reports of its {@link StoreServer} on
 * its standard output. It reads these lines from its standard input, and ends with that input, so
 * it cannot outlive its command:
 *
 * <ul>
 *   <li>{@code NAME ADDRESS} and {@code stopped NAME}: a server has started or stopped.
 *   <li>{@code add NAME} and {@code remove NAME}: a leader changes the voters.
 *   <li>{@code slowdown FACTOR}: the {@link TickPace} has changed.
 *   <li>{@code cut} and {@code heal}: between these lines, the server exchanges only pings with its
 *       peers. The process confirms each of them by printing it.
 *   <li>{@code freeze}: like {@code cut}, but unconfirmed, and Raft also gets no ticks.
 * </ul>
 */
public final class ServerProcess {
  private static final long CLUSTER = 0x656d707479L;
  private static final long TICK_NANOS = MILLISECONDS.toNanos(TickPace.TICK_MILLIS);
  private static final int PING_TICKS = 10;
  private static final int STUCK_SECONDS = 5;
  private static final int MAX_MESSAGE_BYTES = 8 << 20;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** The limit of a request in lesson 5. The ingress answers earlier, unless its ticks are late. */
  private static final Duration INGRESS_TIMEOUT = Duration.ofSeconds(8);

  /** The longest time for which Raft's first tick waits for a peer that does not answer. */
  private static final long CONNECT_NANOS = SECONDS.toNanos(10);

  private final Program program;
  private final Class<?> raft;
  private final PrintStream reports;

  /**
   * The received Raft messages and client requests that wait for the main loop. If the queue is
   * full, new ones are dropped, as a network would drop them.
   */
  private final BlockingQueue<Consumer<StoreServer>> inbox = new ArrayBlockingQueue<>(1_024);

  /** The number of rounds of the main loop. It stands still while a call does not return. */
  private final AtomicLong rounds = new AtomicLong();

  /** The servers whose addresses the transport has. */
  private final Set<String> peers = ConcurrentHashMap.newKeySet();

  /** The length of Raft's ticks, as a multiple of {@link #TICK_NANOS}. */
  private volatile int slowdown = 1;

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
    System.setOut(System.err); // keeps the student's prints apart from the reports
    try {
      process.run(Integer.parseInt(args[2]), Path.of(args[3]), Integer.parseInt(args[4]));
    } catch (Throwable failure) { // includes a StackOverflowError of the student's class
      stop(FailureText.thrown(failure, raft));
    }
  }

  private void run(int me, Path directory, int httpPort)
      throws IOException, InterruptedException, ReflectiveOperationException {
    GrpcTransport transport =
        new GrpcTransport(
            GrpcOptions.builder(Servers.name(me), CLUSTER)
                .bind(HttpApi.HOST, 0)
                .maxMessageBytes(MAX_MESSAGE_BYTES)
                .build());
    Consumer<Envelope.Builder> network =
        envelope -> {
          if (peers.contains(envelope.getTo())) {
            transport.send(envelope.setCluster(CLUSTER).build());
          }
        };
    Pings pings = new Pings(Servers.name(me), network, System::nanoTime);
    transport.handle(envelope -> inbox.offer(server -> receive(envelope, server, pings)));
    transport.whenBroken(cause -> stop("its network has failed: " + cause));
    transport.start();
    new Thread(() -> readInput(transport, pings), "input").start();
    Duration timeout = program.hasStore() ? INGRESS_TIMEOUT : REQUEST_TIMEOUT;
    HttpApi http = new HttpApi(program, httpPort, timeout, new InboxBackend());
    Implementation classes = program.implementation();
    watch(Thread.currentThread());
    StoreServer.Environment environment =
        new StoreServer.Environment(
            new RealDisk(directory),
            envelope -> {
              if (!cutOff) {
                network.accept(envelope);
              }
            },
            reports::println,
            new SplittableRandom(),
            System::currentTimeMillis,
            pings::runs,
            () -> slowdown);
    StoreServer server = new StoreServer(program, classes, me, environment);
    reports.println("ready " + http.port() + " " + transport.port());
    serve(server, pings);
  }

  private void receive(Envelope envelope, StoreServer server, Pings pings) {
    if (Pings.isPingOrAnswer(envelope)) {
      pings.receive(envelope).ifPresent(time -> reports.println("roundtrip " + time.toMillis()));
    } else if (!cutOff) {
      server.receive(envelope);
    }
  }

  private final class InboxBackend implements HttpApi.Backend {
    @Override
    public void submit(Request request, CallOptions options, CompletableFuture<Answer> answer) {
      inbox.offer(server -> server.submit(request, options, answer));
    }

    @Override
    public void snapshot(boolean take, CompletableFuture<Answer> answer) {
      inbox.offer(
          server -> {
            if (take && !server.compact()) {
              answer.complete(new Answer(500, "compact has not saved the snapshot"));
              return;
            }
            Snapshot saved = server.journal().snapshot();
            answer.completeAsync(() -> new Answer(200, Journal.format(saved)));
          });
    }
  }

  private void serve(StoreServer server, Pings pings) throws InterruptedException {
    long start = System.nanoTime();
    long nextTick = start;
    long ticks = 0;
    boolean connected = false;
    int reportedTerm = 0;
    while (true) {
      Consumer<StoreServer> task = inbox.poll(nextTick - System.nanoTime(), NANOSECONDS);
      if (task != null) {
        task.accept(server);
      }
      if (System.nanoTime() - nextTick >= 0) {
        // A server that ticks before it can hear the leader would campaign, and depose the leader.
        if (!connected && (pings.isConnected() || System.nanoTime() - start > CONNECT_NANOS)) {
          connected = true;
          reports.println("connected");
        }
        if (connected && !frozen && ticks % slowdown == 0) {
          server.tickRaft();
        }
        server.tickService();
        if (ticks++ % PING_TICKS == 0) {
          pings.pingAll();
        }
        // Missed ticks are skipped: after a pause they would all fire before the waiting
        // heartbeats.
        nextTick = System.nanoTime() + TICK_NANOS;
      }
      if (server.leaderTerm() != reportedTerm) {
        reportedTerm = server.leaderTerm();
        reports.println("leads " + reportedTerm);
      }
      server.minorityEntries().takeSentences().forEach(text -> reports.println("entry " + text));
      rounds.incrementAndGet();
    }
  }

  private void readInput(GrpcTransport transport, Pings pings) {
    try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] words = line.split(" ", 2);
        switch (words[0]) {
          case "add", "remove" ->
              inbox.offer(
                  server -> server.changeVoter(Servers.number(words[1]), words[0].equals("add")));
          case "slowdown" -> slowdown = Integer.parseInt(words[1]);
          case "cut", "freeze", "heal" -> inbox.put(server -> changeNetwork(words[0], server));
          case "stopped" -> inbox.put(server -> pings.stopped(words[1]));
          default -> {
            transport.addPeer(words[0], words[1]);
            peers.add(words[0]);
            inbox.put(server -> pings.started(words[0]));
          }
        }
      }
      Runtime.getRuntime().halt(0);
    } catch (IOException | InterruptedException e) {
      stop("cannot read its input: " + e.getMessage());
    }
  }

  private void changeNetwork(String command, StoreServer server) {
    cutOff = !command.equals("heal");
    frozen = command.equals("freeze");
    server.minorityEntries().setCutOff(command.equals("cut"));
    if (!frozen) {
      reports.println(command);
    }
  }

  /** Stops the process if the main loop stands still, for example in an endless loop. */
  private void watch(Thread main) {
    AtomicLong seen = new AtomicLong(-1);
    Runnable check =
        () -> {
          long now = rounds.get();
          if (seen.getAndSet(now) == now) {
            stop(FailureText.stuck(STUCK_SECONDS, main.getStackTrace(), raft));
          }
        };
    Future<?> unused =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(check, 0, STUCK_SECONDS, SECONDS);
  }

  private static void stop(String reason) {
    System.err.println(reason);
    Runtime.getRuntime().halt(1);
  }
}
