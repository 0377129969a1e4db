package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Lets several clients call at once, for the commands {@code fill} and {@code chaos}. */
public final class Workloads {
  static final int CHAOS_SECONDS = 20;

  public static final int CLIENTS = 5;

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int PAUSE_MILLIS = 50;

  /** The work of one client. */
  public interface Writer {
    void run(int client) throws RequestFailed, InterruptedException;
  }

  private final LocalCluster cluster;
  private final PrintStream out;

  /** The number of servers that had stopped by themselves before the command began. */
  private final int failuresBefore;

  /** Prepares one command. */
  public Workloads(LocalCluster cluster, PrintStream out) {
    failuresBefore = cluster.failures();
    this.cluster = cluster;
    this.out = out;
  }

  /** Writes value1 to key1, value2 to key2, and so on. */
  void fill(int count) throws InterruptedException {
    AtomicInteger next = new AtomicInteger();
    AtomicInteger written = new AtomicInteger();
    Writer writer =
        client -> {
          for (int i = next.incrementAndGet(); i <= count; i = next.incrementAndGet()) {
            String path = HttpApi.PATH + "key" + i;
            String value = "value" + i;
            Answer answer = untilAnswered(() -> send("PUT", path, value), () -> {});
            if (answer.status() != 200) {
              throw new RequestFailed("A write failed: " + answer.text());
            }
            int done = written.incrementAndGet();
            if (done % 1_000 == 0 && done < count) {
              out.println(done + " values so far ...");
            }
          }
        };
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    try {
      await(start(threads, CLIENTS, writer));
      out.println("Wrote " + count + " values, from key1 to key" + count + ".");
    } catch (RequestFailed e) {
      out.println("Wrote only " + written + " values. " + e.getMessage());
    } finally {
      threads.shutdownNow();
    }
  }

  public Answer send(String method, String path, String body) {
    return sendToAny(cluster.readyVoters(), method, path, body, CallOptions.NONE);
  }

  /** Sends a request to a random one of the voters. Fails if the solution has crashed a server. */
  public Answer sendToAny(
      List<String> voters, String method, String path, String body, CallOptions options) {
    if (cluster.failures() != failuresBefore) {
      return new Answer(500, "a server has stopped by itself. Its message is above.");
    }
    return voters.stream()
        .skip(ThreadLocalRandom.current().nextInt(Math.max(1, voters.size())))
        .findFirst()
        .flatMap(cluster::url)
        .map(url -> HttpCalls.attempt(method, url + path, body, options))
        .orElse(new Answer(HttpCalls.NO_ANSWER, "no server runs"));
  }

  /** Repeats an attempt while its outcome is unknown. */
  public static Answer untilAnswered(Supplier<Answer> attempt, Runnable beforeRetry)
      throws RequestFailed, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Answer answer = attempt.get();
    while (answer.status() == HttpCalls.NO_ANSWER || answer.status() == 503) {
      if (System.nanoTime() - deadline > 0) {
        throw new RequestFailed(
            "A request had no answer for " + PATIENCE.toSeconds() + " seconds: " + answer.text());
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      beforeRetry.run();
      answer = attempt.get();
    }
    return answer;
  }

  public static List<Future<?>> start(ExecutorService threads, int clients, Writer writer) {
    List<Future<?>> writers = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      int client = i;
      writers.add(
          threads.submit(
              () -> {
                writer.run(client);
                return client;
              }));
    }
    return writers;
  }

  public static void await(List<Future<?>> writers) throws RequestFailed, InterruptedException {
    for (Future<?> writer : writers) {
      try {
        writer.get();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof RequestFailed failed) {
          throw failed;
        }
        throw e.getCause() instanceof UsageException full ? full : new IllegalStateException(e);
      }
    }
  }
}
