package io.raftlessons.cluster.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which bodies are read with blocks for 4 MiB and a reserve of 2 MiB. */
class BodyReaderTest {
  private static final int MIB = 1 << 20;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final BodyReader reader =
      new BodyReader(
          2 * MIB,
          4 * MIB,
          2 * MIB,
          TIMEOUT,
          request -> (int) request.getHeaders().getLongField("queue"),
          Runnable::run);
  private final Server server = new Server();
  private final LocalConnector connector = new LocalConnector(server);
  private final BlockingQueue<CompletableFuture<Runnable>> handled = new LinkedBlockingQueue<>();

  /** Runs in each receiver, on its thread. */
  private volatile Runnable parse = () -> {};

  /** The heap that the thread of the last request allocated while it read the body, in bytes. */
  private volatile long allocated;

  @BeforeEach
  void start() throws Exception {
    server.addConnector(connector);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            CompletableFuture<Runnable> read = new CompletableFuture<>();
            long before = THREADS.getCurrentThreadAllocatedBytes();
            reader.read(
                request,
                (body, failure, stored) -> {
                  parse.run();
                  read.complete(stored);
                });
            allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            handled.add(read);
            return true;
          }
        });
    server.start();
  }

  @AfterEach
  void stop() throws Exception {
    server.stop();
  }

  /**
   * Sends a whole request. The result is done unless the body waits for blocks, and contains the
   * task that reports the body as stored.
   */
  private CompletableFuture<Runnable> send(int queue, int bytes) throws InterruptedException {
    connector.executeRequest(request(queue, bytes));
    return Objects.requireNonNull(handled.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  private static String request(int queue, int bytes) {
    return String.format(
        Locale.ROOT,
        "POST / HTTP/1.1\r\nHost: n1\r\nQueue: %d\r\nContent-Length: %d\r\n\r\n%s",
        queue,
        bytes,
        "x".repeat(bytes));
  }

  private Runnable sendWithoutWaiting(int queue, int bytes) throws InterruptedException {
    CompletableFuture<Runnable> read = send(queue, bytes);
    assertThat(read).as("a body of %s bytes in queue %s", bytes, queue).isDone();
    return read.join();
  }

  @Test
  void largeBodyWaitsUntilAnEarlierOneIsStored() throws Exception {
    Runnable stored = sendWithoutWaiting(0, 2 * MIB);
    sendWithoutWaiting(0, 2 * MIB);
    CompletableFuture<Runnable> third = send(0, 2 * MIB);
    assertThat(third).as("a body beyond the budget").isNotDone();
    sendWithoutWaiting(0, 16 << 10);

    stored.run();
    assertThat(third).succeedsWithin(TIMEOUT);
    stored.run();
    assertThat(send(0, MIB)).as("a second report frees nothing").isNotDone();
  }

  @Test
  void bodyThatHasArrivedKeepsOnlyTheBlocksForItsLength() throws Exception {
    for (int i = 0; i < 13; i++) {
      sendWithoutWaiting(0, MIB / 4);
    }
    assertThat(send(0, MIB / 4)).isNotDone();
  }

  @Test
  void largeBodyAllocatesItsLengthOnlyOnce() throws Exception {
    sendWithoutWaiting(0, MIB); // The first request loads classes.
    sendWithoutWaiting(0, 2 * MIB);
    assertThat(allocated).isBetween(2L * MIB, 3L * MIB);
  }

  @Test
  void onlySmallBodiesAreReceivedWhileALargeOneIsParsed() throws Exception {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> parsed = new CompletableFuture<>();
    parse =
        () -> {
          if (begun.complete(true)) {
            parsed.join();
          }
        };
    CompletableFuture<Runnable> second;
    try {
      connector.executeRequest(request(0, MIB));
      assertThat(begun).succeedsWithin(TIMEOUT);
      second = send(0, MIB);
      assertThat(second).isNotDone();
      sendWithoutWaiting(0, 16 << 10);
    } finally {
      parsed.complete(true);
    }
    assertThat(second).succeedsWithin(TIMEOUT);
  }

  @Test
  void refusedBodyKeepsNoBlocks() throws Exception {
    sendWithoutWaiting(0, 2 * MIB + 1);
    sendWithoutWaiting(0, 2 * MIB);
    sendWithoutWaiting(0, 2 * MIB);
  }

  @Test
  void otherQueuesPassAStalledOneUntilTheReserveIsUsedUp() throws Exception {
    sendWithoutWaiting(0, 2 * MIB);
    sendWithoutWaiting(0, 2 * MIB);
    assertThat(send(0, MIB)).isNotDone();
    sendWithoutWaiting(1, MIB);
    sendWithoutWaiting(2, MIB);
    assertThat(send(3, MIB)).isNotDone();
  }

  @Test
  void shorterBodiesDoNotPassALongBodyThatWaitsForTheReserve() throws Exception {
    sendWithoutWaiting(0, 2 * MIB);
    sendWithoutWaiting(0, 2 * MIB);
    Runnable stored = sendWithoutWaiting(1, MIB);
    CompletableFuture<Runnable> longer = send(2, 2 * MIB);
    assertThat(send(3, MIB)).isNotDone();
    stored.run();
    assertThat(longer).succeedsWithin(TIMEOUT);
  }
}
