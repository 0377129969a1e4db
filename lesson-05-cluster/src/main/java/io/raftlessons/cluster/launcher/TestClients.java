package io.raftlessons.cluster.launcher;

import com.google.common.collect.Comparators;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.AdminHttp;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Clients that write to the cluster, for drills. Each client counts in a counter of its own, and
 * repeats a write at the next node until it is confirmed. No other client uses these counters, so
 * the value in an answer shows whether a confirmed write was lost or was counted twice.
 */
final class TestClients implements AutoCloseable {
  /** How many clients write at the same time. */
  static final int COUNT = 8;

  private static final long PAUSE_MILLIS = 40;
  private static final long RETRY_MILLIS = 50;

  /** Limit for one attempt. The client then repeats the write at the next node, with its key. */
  private static final Duration ATTEMPT = Duration.ofSeconds(1);

  /** The retention of the clients' keys. With a whole day, they would fill the room in an hour. */
  private static final Duration RETENTION = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(TestClients.class);

  private final ClusterConfig config;
  private final List<URI> ingresses;
  private final AdminHttp http;
  private final String run = UUID.randomUUID().toString();
  private final CountDownLatch closed = new CountDownLatch(1);

  /** When the current write of each client began; 0 between two writes. */
  private final long[] begun = new long[COUNT];

  private long confirmed;
  private long retries;

  /** The longest time in nanoseconds that a write took, or lasts already. */
  private long longest;

  private long lost;
  private long doubled;

  /** Starts the clients. */
  TestClients(ClusterConfig config, List<Integer> nodes) {
    this.config = config;
    ingresses = nodes.stream().map(n -> URI.create(config.url(n, Listener.INGRESS))).toList();
    http = new AdminHttp(config);
    for (int i = 0; i < COUNT; i++) {
      int client = i;
      LocalNode.daemon(() -> write(client), "test-client-" + client);
    }
  }

  boolean running() {
    return closed.getCount() > 0;
  }

  /** Writes what the clients have done. Times are in milliseconds. */
  synchronized void write(ObjectNode json) {
    noteWaiting();
    json.put("running", running())
        .put("confirmed", confirmed)
        .put("retries", retries)
        .put("lost", lost)
        .put("doubled", doubled)
        .put("longest_ms", TimeUnit.NANOSECONDS.toMillis(longest));
  }

  /** Updates the longest time with the writes that are not confirmed yet. */
  private void noteWaiting() {
    for (long start : begun) {
      if (running() && start != 0) {
        longest = Math.max(longest, System.nanoTime() - start);
      }
    }
  }

  @Override
  public synchronized void close() {
    noteWaiting();
    closed.countDown();
  }

  /** Writes until the clients are closed. */
  private void write(int client) {
    try {
      int attempt = client;
      long value = -1; // that of the counter after the last confirmed write
      for (int write = 1; !closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS); write++) {
        begin(client);
        OptionalLong answer = send(client, write, attempt);
        while (answer.isEmpty()) {
          attempt++; // The next node may reach the leader.
          if (closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
            return;
          }
          answer = send(client, write, attempt);
        }
        confirm(client, value < 0 ? answer.getAsLong() : value + 1, answer.getAsLong());
        value = answer.getAsLong();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void begin(int client) {
    begun[client] = System.nanoTime();
  }

  private synchronized void confirm(int client, long expected, long answer) {
    if (running()) {
      lost += Math.max(0, expected - answer);
      long took = System.nanoTime() - begun[client];
      // After an outage that was longer than the retention, the cluster may repeat the write.
      doubled += took < retention().toNanos() ? Math.max(0, answer - expected) : 0;
      confirmed++;
      longest = Math.max(longest, took);
      begun[client] = 0;
    }
  }

  /** Returns the retention of the keys, which is never longer than that of the cluster. */
  private Duration retention() {
    return Comparators.min(RETENTION, config.get(Settings.IDEMPOTENCY_RETENTION));
  }

  /** Returns the value of the counter; empty if the write is not confirmed. */
  private OptionalLong send(int client, int write, int attempt) throws InterruptedException {
    URI ingress = ingresses.get(attempt % ingresses.size());
    HttpRequest.Builder request =
        HttpRequest.newBuilder(ingress.resolve("/Counter/test-client-" + (client + 1) + "/add"))
            .timeout(ATTEMPT)
            .header("content-type", "application/json")
            .header("idempotency-key", run + "-" + write)
            .header("x-idempotency-retention", retention().toMillis() + "ms")
            .header("x-deadline-ms", Long.toString(ATTEMPT.toMillis()))
            .POST(BodyPublishers.ofString("1"));
    config
        .get(Settings.INGRESS_TOKEN)
        .ifPresent(token -> request.header("authorization", "Bearer " + token));
    try {
      HttpResponse<String> answer = http.exchange(request.build(), BodyHandlers.ofString()).get();
      // If a registered service has replaced the counter, its answer may be no number.
      if (answer.statusCode() == 200 && answer.body().strip().matches("[0-9]{1,18}")) {
        return OptionalLong.of(Long.parseLong(answer.body().strip()));
      }
    } catch (ExecutionException e) {
      LOG.debug("{} does not answer", ingress, e);
    }
    synchronized (this) {
      retries++;
    }
    return OptionalLong.empty();
  }
}
