package io.raftlessons.cluster.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.integration.SdkServices;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Measures a cluster of three processes. The clients run on the same machine. The benchmark asserts
 * that no acknowledged write is lost. There are no assertions about times, because they depend on
 * the machine.
 *
 * <p>{@code ./mvnw -q -pl lesson-05-cluster -am -Pbench test} runs everything. Add {@code
 * -Dtest='ClusterBenchmark#failover'} to run a part. {@code -Dbench.seconds}, {@code
 * -Dbench.trials}, {@code -Dbench.minutes} and {@code -Dbench.starts} set the length of the
 * measurements.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterBenchmark {
  private static final int SECONDS = Integer.getInteger("bench.seconds", 10);
  private static final int TRIALS = Integer.getInteger("bench.trials", 20);
  private static final int MINUTES = Integer.getInteger("bench.minutes", 1);
  private static final int STARTS = Integer.getInteger("bench.starts", 3);
  private static final int MEGABYTES = Integer.getInteger("bench.megabytes", 35);

  /** The values grow with the state, so that a larger state needs no more time. */
  private static final int LARGE_VALUE = MEGABYTES * 2_000 / 35;

  /** The time between two large puts. At full speed, the pause after a snapshot hides its cost. */
  private static final long PACE_NANOS = 4_000_000;

  private static final int KEYS = 10_000;

  /**
   * Time before the first measurement. During the warm-up, the JIT compilers take half of the
   * nodes' processor time.
   */
  private static final Duration WARM_UP = Duration.ofSeconds(3L * SECONDS);

  private static final Duration SHORT_WARM_UP = Duration.ofSeconds(1);
  private static final int[] CONNECTIONS = {1, 16, 128};
  private static final int[] SERVICE_CONNECTIONS = {1, 8, 64};

  /** The input of the greetings. */
  private static final String NAME = "\"World\"";

  private static final String COMMITTED = "raft_commit_index";
  private static final int TIMEOUT_MILLIS = 30_000;

  /**
   * Creates a data directory on the disk of the build. A temporary directory may be in memory,
   * where an fsync costs nothing.
   */
  private static Path data(String part) throws IOException {
    Path directory = Path.of("target", "bench").toAbsolutePath();
    Files.createDirectories(directory);
    return Files.createTempDirectory(directory, part);
  }

  @Test
  @Order(1)
  void puts() throws Exception {
    try (BenchCluster cluster = BenchCluster.up(data("puts"))) {
      Ledger ledger = new Ledger("bench-", KEYS);
      new Load(ledger, 64, cluster.ingresses()).run(Duration.ZERO, WARM_UP);
      title("put, %d bytes, %d keys, %d s each", PutRequest.VALUE_CHARS, KEYS, SECONDS);
      print(
          "%-22s %12s %12s %9s %9s %9s",
          "through", "connections", "puts/s", "p50 ms", "p99 ms", "max ms");
      List<String> failures = new ArrayList<>();
      for (int connections : CONNECTIONS) {
        failures.addAll(row("all nodes", ledger, connections, cluster.ingresses()));
      }
      for (int connections : CONNECTIONS) {
        int leader = cluster.ingress(cluster.leader());
        failures.addAll(row("the leader", ledger, connections, leader));
      }
      int follower = cluster.ingress(cluster.leader() % 3 + 1);
      failures.addAll(row("a follower", ledger, 1, follower));
      assertThat(failures).isEmpty();
      assertThat(ledger.check(cluster.ingress(1))).isEmpty();
    }
  }

  private static List<String> row(String through, Ledger ledger, int connections, int... ports)
      throws InterruptedException {
    return row(through, connections, new Load(ledger, connections, ports));
  }

  private static List<String> row(String what, int connections, Load load)
      throws InterruptedException {
    Load.Result result = load.run(SHORT_WARM_UP, Duration.ofSeconds(SECONDS));
    Samples taken = result.latencies();
    print(
        "%-22s %12d %12.0f %9.2f %9.2f %9.2f",
        what,
        connections,
        result.perSecond(),
        taken.millis(0.5),
        taken.millis(0.99),
        taken.millis(1));
    return result.failures();
  }

  @Test
  @Order(2)
  void failover() throws Exception {
    try (BenchCluster cluster = BenchCluster.up(data("failover"))) {
      title("kill -9 of the leader, a put every 5 ms through another node, %d trials each", TRIALS);
      print(
          "%-22s %12s %9s %9s %9s %9s",
          "retries by", "elections", "recovery", "max ms", "gap ms", "max ms");
      trials(cluster, 0, Failover.Kind.KILLED);
      trials(cluster, TRIALS, Failover.Kind.KILLED_CLIENT_REPEATS);
    }
  }

  @Test
  @Order(6)
  void gracefulStop() throws Exception {
    try (BenchCluster cluster = BenchCluster.up(data("stop"))) {
      title(
          "'cluster stop' of the leader, a put every 20 ms through another node, %d trials;"
              + " goal: no failure and no gap above 300 ms",
          TRIALS);
      print(
          "%-22s %12s %9s %9s %9s %9s",
          "retries by", "elections", "recovery", "max ms", "gap ms", "max ms");
      trials(cluster, 0, Failover.Kind.STOPPED);
    }
  }

  private static void trials(BenchCluster cluster, int first, Failover.Kind kind)
      throws InterruptedException {
    Samples recovery = new Samples();
    Samples gaps = new Samples();
    long elections = 0;
    List<String> failures = new ArrayList<>();
    for (int i = 0; i < TRIALS; i++) {
      Failover.Trial trial = new Failover(cluster, first + i, kind).run();
      assertThat(trial.wrong()).isEmpty();
      failures.addAll(trial.failures());
      recovery.add(trial.recoveryNanos());
      gaps.add(trial.gapNanos());
      elections += trial.elections();
    }
    print(
        "%-22s %12d %9.0f %9.0f %9.0f %9.0f",
        kind.retriedBy,
        elections,
        recovery.millis(0.5),
        recovery.millis(1),
        gaps.millis(0.5),
        gaps.millis(1));
    assertThat(failures).isEmpty();
  }

  @Test
  @Order(3)
  void electionsUnderLoad() throws Exception {
    try (BenchCluster cluster = BenchCluster.up(data("elections"))) {
      Ledger ledger = new Ledger("bench-", KEYS);
      long term = cluster.term();
      Load.Result result =
          new Load(ledger, 128, cluster.ingresses())
              .run(Duration.ZERO, Duration.ofMinutes(MINUTES));
      title("elections in %d min of full load, 128 connections; goal: 0", MINUTES);
      print("%12s %12s %9s %9s", "elections", "puts/s", "p99 ms", "max ms");
      print(
          "%12d %12.0f %9.2f %9.2f",
          cluster.term() - term,
          result.perSecond(),
          result.latencies().millis(0.99),
          result.latencies().millis(1));
      assertThat(result.failures()).isEmpty();
      assertThat(ledger.check(cluster.ingress(1))).isEmpty();
    }
  }

  @Test
  @Order(4)
  void start() throws Exception {
    Samples answered = new Samples();
    Samples returned = new Samples();
    for (int i = 0; i < STARTS; i++) {
      try (BenchCluster cluster = new BenchCluster(data("start"))) {
        long start = System.nanoTime();
        Process up = cluster.upInAnotherProcess();
        await()
            .atMost(Duration.ofMinutes(2))
            .pollInterval(Duration.ofMillis(10))
            .until(() -> putIsAnswered(cluster.ingress(1)));
        answered.add(System.nanoTime() - start);
        assertThat(up.waitFor(2, TimeUnit.MINUTES)).isTrue();
        returned.add(System.nanoTime() - start);
        assertThat(up.exitValue()).isZero();
      }
    }
    title("cluster up --detach, empty directory, %d times", STARTS);
    print("%-32s %9s %9s", "until", "median ms", "max ms");
    print(
        "%-32s %9.0f %9.0f", "the first put is answered", answered.millis(0.5), answered.millis(1));
    print("%-32s %9.0f %9.0f", "the command returns", returned.millis(0.5), returned.millis(1));
  }

  private static boolean putIsAnswered(int port) {
    try (Http http = new Http(port, TIMEOUT_MILLIS)) {
      return http.exchange(new PutRequest("start-").of(1, 1)) == 200;
    } catch (IOException e) {
      return false; // The node is not listening yet.
    }
  }

  /**
   * Compares gets with puts. A linearizable get needs one round of small messages; a put also needs
   * an fsync.
   */
  @Test
  @Order(5)
  void gets() throws Exception {
    try (BenchCluster cluster = BenchCluster.up(data("gets"))) {
      Ledger ledger = new Ledger("bench-", KEYS);
      new Load(ledger, 64, cluster.ingresses()).run(Duration.ZERO, WARM_UP);
      Load.ofGets(ledger, 64, cluster.ingresses()).run(Duration.ZERO, SHORT_WARM_UP);
      title("get and put, %d bytes, all nodes, %d s each", PutRequest.VALUE_CHARS, SECONDS);
      print(
          "%-22s %12s %12s %9s %9s %9s",
          "what", "connections", "calls/s", "p50 ms", "p99 ms", "max ms");
      List<String> failures = new ArrayList<>();
      for (int connections : CONNECTIONS) {
        failures.addAll(row("put", ledger, connections, cluster.ingresses()));
        failures.addAll(
            row("get", connections, Load.ofGets(ledger, connections, cluster.ingresses())));
      }
      assertThat(failures).isEmpty();
    }
  }

  /**
   * Compares calls of registered services with calls of the same service without the cluster. The
   * service uses the Java SDK and runs in a process of its own.
   */
  @Test
  @Order(7)
  void registeredServices() throws Exception {
    Path project = data("sdk").resolve("services");
    try (SdkServices services = new SdkServices(project);
        ServiceAlone alone = new ServiceAlone(services.uri(), "Greetings/plain", NAME);
        BenchCluster cluster = BenchCluster.up(data("services"))) {
      services.start(List.of("-Xms0", "-Xmx256m"));
      cluster.register(services.uri());
      Load.ofCalls(alone::caller, KEYS, 64).run(Duration.ZERO, WARM_UP);
      through(cluster, "/Greetings/plain", NAME, 64).run(Duration.ZERO, WARM_UP);
      title("calls of registered services, all nodes, %d s each", SECONDS);
      print(
          "%-22s %12s %12s %9s %9s %9s %9s",
          "what", "connections", "calls/s", "p50 ms", "p99 ms", "max ms", "records");
      List<String> failures = new ArrayList<>();
      for (int connections : SERVICE_CONNECTIONS) {
        failures.addAll(
            row("service alone", connections, Load.ofCalls(alone::caller, KEYS, connections)));
        failures.addAll(calls(cluster, "plain call", "/Greetings/plain", NAME, connections));
        failures.addAll(calls(cluster, "one ctx.run", "/Greetings/step", NAME, connections));
        failures.addAll(calls(cluster, "state", "/Visits/KEY/add", "", connections));
      }
      assertThat(failures).isEmpty();
    }
  }

  /**
   * Compares the bytes of a node's snapshots with those of its logs, while clients replace a large
   * state twice. The values are a lower bound for the logs. Nothing is uploaded. {@code
   * -Dbench.megabytes} sets the size of the state.
   */
  @Test
  @Order(8)
  void snapshotBytes() throws Exception {
    title("snapshots of node-1, %d MB of state, values of %d bytes", MEGABYTES, LARGE_VALUE);
    print(
        "%-22s %9s %9s %9s %9s %9s",
        "interval", "puts/s", "log MB", "snapshots", "their MB", "ratio");
    snapshotBytes("1000");
    assertThat(snapshotBytes("")).isLessThan(1.6); // 2 snapshots, or 3 if one was nearly due
  }

  private static double snapshotBytes(String interval) throws Exception {
    Path data = data("snapshots");
    Map<String, String> settings =
        Map.of(
            Settings.SNAPSHOT_INTERVAL.variable(),
            interval,
            Settings.SNAPSHOT_DESTINATION.variable(),
            "none",
            Settings.HEAP.variable(),
            Math.max(256, 4 * MEGABYTES) + "m");
    int keys = MEGABYTES * (1_000_000 / LARGE_VALUE);
    try (BenchCluster cluster = BenchCluster.up(data, settings)) {
      putLarge(cluster, keys, 0, () -> {});
      SnapshotWrites written = new SnapshotWrites(data.resolve("node-1"));
      long start = System.nanoTime();
      putLarge(cluster, keys, PACE_NANOS, written::poll);
      putLarge(cluster, keys, PACE_NANOS, written::poll);
      double ratio = written.bytes() / (2e6 * MEGABYTES);
      print(
          "%-22s %9.0f %9d %9d %9.0f %9.2f",
          interval.isEmpty() ? "not set" : interval + " records",
          2e9 * keys / (System.nanoTime() - start),
          2 * MEGABYTES,
          written.count(),
          written.bytes() / 1e6,
          ratio);
      return ratio;
    }
  }

  /** Writes each key once, and runs a task at short intervals meanwhile. */
  private static void putLarge(BenchCluster cluster, int keys, long paceNanos, Runnable poll)
      throws Exception {
    long start = System.nanoTime();
    AtomicInteger next = new AtomicInteger();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < 32; i++) {
        int port = cluster.ingress(i % 3 + 1);
        clients.add(
            threads.submit(
                () -> {
                  try (Http http = new Http(port, TIMEOUT_MILLIS)) {
                    for (int key = next.getAndIncrement();
                        key < keys;
                        key = next.getAndIncrement()) {
                      TimeUnit.NANOSECONDS.sleep(start + key * paceNanos - System.nanoTime());
                      assertThat(http.exchange(largePut(key))).isEqualTo(200);
                    }
                  }
                  return null;
                }));
      }
      await()
          .forever()
          .pollInSameThread()
          .until(
              () -> {
                poll.run();
                return clients.stream().allMatch(Future::isDone);
              });
      for (Future<?> client : clients) {
        client.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static byte[] largePut(int key) {
    String rest =
        "/put HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
            + String.format(
                Locale.ROOT,
                "Content-Length: %d\r\n\r\n\"%s\"",
                LARGE_VALUE,
                "v".repeat(LARGE_VALUE - 2));
    return ("POST /KeyValue/large-" + key + rest).getBytes(StandardCharsets.US_ASCII);
  }

  /** Measures calls of one handler, and counts the log records that a call needs. */
  private static List<String> calls(
      BenchCluster cluster, String what, String path, String body, int connections)
      throws InterruptedException {
    through(cluster, path, body, connections).run(Duration.ZERO, SHORT_WARM_UP);
    long before = cluster.metric(1, COMMITTED).orElseThrow();
    Load.Result result =
        through(cluster, path, body, connections).run(Duration.ZERO, Duration.ofSeconds(SECONDS));
    long records = cluster.metric(1, COMMITTED).orElseThrow() - before;
    Samples taken = result.latencies();
    print(
        "%-22s %12d %12.0f %9.2f %9.2f %9.2f %9.2f",
        what,
        connections,
        result.perSecond(),
        taken.millis(0.5),
        taken.millis(0.99),
        taken.millis(1),
        (double) records / taken.count());
    return result.failures();
  }

  /** Creates a load whose connections are spread over all nodes. */
  private static Load through(BenchCluster cluster, String path, String body, int connections) {
    AtomicInteger opened = new AtomicInteger();
    return Load.ofCalls(
        () ->
            new ServiceCaller(
                cluster.ingress(opened.getAndIncrement() % 3 + 1),
                key -> path.replace("KEY", Integer.toString(key)),
                body),
        KEYS,
        connections);
  }

  private static void title(String format, Object... arguments) throws IOException {
    print("");
    print(format, arguments);
    print(
        "(%d processors, load average %.1f, Java %s, %s)",
        Runtime.getRuntime().availableProcessors(),
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        System.getProperty("java.version"),
        Files.getFileStore(Path.of("target")).type());
  }

  private static void print(String format, Object... arguments) {
    System.out.println(String.format(Locale.ROOT, format, arguments));
  }
}
