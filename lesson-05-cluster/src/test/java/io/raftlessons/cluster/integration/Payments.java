package io.raftlessons.cluster.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.launcher.ThreeNodes;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A client that keeps adding 1 to a counter, each time with a new idempotency key. It repeats a
 * request at the next node until it gets an answer. So the answer to request n must be n.
 */
final class Payments implements AutoCloseable {
  private final StandaloneNodes nodes;
  private final HttpClient http;
  private final String path;
  private final String body;
  private final AtomicInteger confirmed = new AtomicInteger();
  private final AtomicInteger attempts = new AtomicInteger();
  private final CompletableFuture<Void> client;
  private volatile boolean closed;

  /** Starts the client on a thread of its own. */
  Payments(StandaloneNodes nodes, String path, String body) {
    this.nodes = nodes;
    this.path = path;
    this.body = body;
    http = nodes.client();
    client = CompletableFuture.runAsync(this::payUntilClosed, task -> new Thread(task).start());
  }

  private void payUntilClosed() {
    while (!closed) {
      pay(confirmed.get() + 1);
      confirmed.incrementAndGet();
    }
  }

  private void pay(int number) {
    HttpResponse<String> answer =
        await()
            .atMost(ThreeNodes.TIMEOUT)
            .pollInSameThread()
            .pollInterval(Duration.ofMillis(20))
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(() -> send(number), response -> response.statusCode() != 503);
    assertThat(answer.body()).as(nodes::output).isEqualTo("" + number);
  }

  private HttpResponse<String> send(int number) throws IOException, InterruptedException {
    HttpRequest request =
        nodes
            .request(1 + attempts.incrementAndGet() % 3, path)
            .header("content-type", "application/json")
            .header("idempotency-key", "payment-" + number)
            .POST(BodyPublishers.ofString(body))
            .build();
    return http.send(request, BodyHandlers.ofString());
  }

  /** Waits for further payments, and then checks that a sample of all payments counts once. */
  void check() {
    int before = confirmed.get();
    await().atMost(ThreeNodes.TIMEOUT).until(() -> confirmed.get() > before + 2 || client.isDone());
    assertThat(client).isNotDone();
    for (int number = confirmed.get(); number > 0; number /= 2) {
      pay(number);
    }
  }

  @Override
  public void close() {
    closed = true;
    client.join();
  }
}
