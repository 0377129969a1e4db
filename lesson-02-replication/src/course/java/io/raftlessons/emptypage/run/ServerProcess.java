package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.runtime.GrpcOptions;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.RealDisk;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The main class of one server. Its arguments are the name of the Raft class, the number of the
 * server, its directory and its HTTP port. Only the main thread calls the Raft class.
 *
 * <p>The process reports {@code ready HTTP_PORT RAFT_PORT} and {@code leads TERM} on its standard
 * output, and reads {@code NAME ADDRESS} for each peer from its standard input. The process ends
 * when that input ends, so it cannot outlive the command that started it.
 */
public final class ServerProcess {
  private static final long CLUSTER = 0x656d707479L;
  private static final long TICK_NANOS = MILLISECONDS.toNanos(10);
  private static final int STUCK_SECONDS = 5;
  private static final int MAX_MESSAGE_BYTES = 8 << 20;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** Time to connect. Without it, a restarted server would depose a leader that it cannot hear. */
  private static final long FIRST_TICK_NANOS = MILLISECONDS.toNanos(1_500);

  private final Class<?> raft;
  private final PrintStream reports;

  /**
   * The received Raft messages and client requests that wait for the main loop. If the queue is
   * full, new ones are dropped, as a network would drop them.
   */
  private final BlockingQueue<Consumer<StoreServer>> inbox = new ArrayBlockingQueue<>(1_024);

  /** The number of rounds of the main loop. It stands still while a call does not return. */
  private final AtomicLong rounds = new AtomicLong();

  private ServerProcess(Class<?> raft, PrintStream reports) {
    this.raft = raft;
    this.reports = reports;
  }

  public static void main(String[] args) throws ClassNotFoundException {
    Class<?> raft = Class.forName(args[0], false, ServerProcess.class.getClassLoader());
    ServerProcess process = new ServerProcess(raft, System.out);
    System.setOut(System.err); // keeps the student's prints apart from the reports
    try {
      process.run(Integer.parseInt(args[1]), Path.of(args[2]), Integer.parseInt(args[3]));
    } catch (Throwable failure) { // includes a StackOverflowError of the student's class
      stop(FailureText.thrown(failure, raft));
    }
  }

  private void run(int me, Path directory, int httpPort)
      throws IOException, InterruptedException, ReflectiveOperationException {
    Journal journal = new Journal(new RealDisk(directory));
    GrpcTransport transport =
        new GrpcTransport(
            GrpcOptions.builder(StoreServer.NAMES.get(me), CLUSTER)
                .bind(HttpApi.HOST, 0)
                .maxMessageBytes(MAX_MESSAGE_BYTES)
                .build());
    transport.handle(envelope -> inbox.offer(server -> server.receive(envelope)));
    transport.whenBroken(cause -> stop("its network has failed: " + cause));
    transport.start();
    new Thread(() -> readPeers(transport), "peers").start();
    HttpApi http =
        new HttpApi(
            httpPort,
            REQUEST_TIMEOUT,
            (command, answer) -> inbox.offer(server -> server.submit(command, answer)));
    watch(Thread.currentThread());
    StoreServer server =
        new StoreServer(
            factory(),
            me,
            journal,
            envelope -> transport.send(envelope.setCluster(CLUSTER).build()),
            new SplittableRandom());
    reports.println("ready " + http.port() + " " + transport.port());
    serve(server);
  }

  private RaftServer.Factory factory() throws ReflectiveOperationException {
    MethodType constructor =
        MethodType.methodType(
            void.class, int.class, int.class, RaftServer.Saved.class, RaftServer.Outside.class);
    return MethodHandleProxies.asInterfaceInstance(
        RaftServer.Factory.class,
        MethodHandles.privateLookupIn(raft, MethodHandles.lookup())
            .findConstructor(raft, constructor));
  }

  private void serve(StoreServer server) throws InterruptedException {
    long nextTick = System.nanoTime() + FIRST_TICK_NANOS;
    int reportedTerm = 0;
    while (true) {
      Consumer<StoreServer> task = inbox.poll(nextTick - System.nanoTime(), NANOSECONDS);
      if (task != null) {
        task.accept(server);
      }
      if (System.nanoTime() - nextTick >= 0) {
        server.tick();
        // Missed ticks are skipped: after a pause they would all fire before the waiting
        // heartbeats.
        nextTick = System.nanoTime() + TICK_NANOS;
      }
      if (server.leaderTerm() != reportedTerm) {
        reportedTerm = server.leaderTerm();
        reports.println("leads " + reportedTerm);
      }
      rounds.incrementAndGet();
    }
  }

  private static void readPeers(GrpcTransport transport) {
    try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        String[] peer = line.split(" ", 2);
        transport.addPeer(peer[0], peer[1]);
      }
      Runtime.getRuntime().halt(0);
    } catch (IOException e) {
      stop("cannot read its input: " + e.getMessage());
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
