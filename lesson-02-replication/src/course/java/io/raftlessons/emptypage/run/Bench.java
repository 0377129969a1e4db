package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.replica.LocalHttpServer;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the command {@code bench}: measures the rate of writes, and the size of the batches. */
record Bench(LocalCluster cluster, PrintStream out) {
  static final int MAX_CLIENTS = LocalHttpServer.MAX_OPEN_CALLS;

  private static final Duration LENGTH = Duration.ofSeconds(5);

  /** Lets clients write through all voters. Each client waits for its answer, and writes again. */
  void run(int clients, String leader) throws InterruptedException {
    out.println("Writing for " + LENGTH.toSeconds() + " seconds ...");
    Workloads workloads = new Workloads(cluster, out);
    AtomicInteger done = new AtomicInteger();
    AtomicInteger failed = new AtomicInteger();
    String before = status(leader);
    long start = System.nanoTime();
    Workloads.Writer writer =
        client -> {
          while (System.nanoTime() - start < LENGTH.toNanos()) {
            Answer answer = workloads.send("PUT", HttpApi.PATH + "bench" + client, "value");
            switch (answer.status()) {
              case 200 -> done.incrementAndGet();
              case 503, HttpCalls.NO_ANSWER -> failed.incrementAndGet();
              default -> throw new RequestFailed(answer.text());
            }
          }
        };
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    try {
      Workloads.await(Workloads.start(threads, clients, writer));
    } catch (RequestFailed e) {
      throw new UsageException("A write failed: " + e.getMessage());
    } finally {
      threads.shutdownNow();
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    String after = status(leader);
    long saves = field(after, "saves") - field(before, "saves");
    long entries = field(after, "savedEntries") - field(before, "savedEntries");
    out.printf(
        Locale.ROOT,
        "%s: %.0f writes/s, %.0f ms for each write, %.1f entries in each save of the leader.%n",
        clients == 1 ? "1 client" : clients + " clients",
        done.get() / seconds,
        1_000 * seconds * clients / (done.get() + failed.get()),
        (double) entries / Math.max(1, saves));
    if (failed.get() > 0) {
      out.println(failed + " writes were not confirmed. Type status, and measure again.");
    } else if (field(after, "term") != field(before, "term")) {
      out.println("An election has disturbed these figures. Measure again.");
    }
  }

  private String status(String server) {
    return cluster
        .url(server)
        .map(url -> HttpCalls.attempt("GET", url + HttpApi.STATUS_PATH, "").text())
        .orElse("");
  }

  private static long field(String status, String name) {
    Matcher field = Pattern.compile('"' + name + "\": (\\d+)").matcher(status);
    if (!field.find()) {
      throw new UsageException("The leader does not answer. Type status.");
    }
    return Long.parseLong(field.group(1));
  }
}
