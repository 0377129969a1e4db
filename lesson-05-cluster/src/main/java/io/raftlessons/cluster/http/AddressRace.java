package io.raftlessons.cluster.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Finds an address of a host that accepts connections, as RFC 8305 (Happy Eyeballs) describes. A
 * name often has an IPv4 and an IPv6 address, and only one of them works. The JDK's sockets and its
 * HTTP client try only the first one.
 */
public final class AddressRace {
  /** The head start of each address before the next one. RFC 8305 recommends this value. */
  private static final long DELAY_MILLIS = 250;

  /** Runs each task in a new thread, because looking up a name and connecting both block. */
  static final Executor THREADS =
      task -> {
        Thread thread = new Thread(task, "address-race");
        thread.setDaemon(true);
        thread.start();
      };

  private final Executor threads;
  private final int port;
  private final long deadline;
  private final AtomicInteger running;
  private final AtomicBoolean isRefused = new AtomicBoolean();
  private final CompletableFuture<InetAddress> winner = new CompletableFuture<>();

  private AddressRace(int addresses, int port, Duration limit, Executor threads) {
    this.threads = threads;
    this.port = port;
    deadline = System.nanoTime() + limit.toNanos();
    running = new AtomicInteger(addresses);
  }

  /** Returns whether any address of a host accepts a connection within the limit. */
  public static boolean accepts(String host, int port, Duration limit) {
    try {
      run(List.of(InetAddress.getAllByName(host)), port, limit).join();
      return true;
    } catch (UnknownHostException e) {
      return false;
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException) {
        return false;
      }
      throw e; // The host may run, so a caller must not conclude that it is down.
    }
  }

  /**
   * Returns the first address that accepts a connection. If there is none, the future fails as a
   * request of the JDK's HTTP client does: with a {@link ConnectException} if an address has
   * refused the connection, and otherwise with a {@link HttpConnectTimeoutException}.
   *
   * @param addresses the preferred address first; not empty
   */
  static CompletableFuture<InetAddress> run(List<InetAddress> addresses, int port, Duration limit) {
    return run(addresses, port, limit, THREADS);
  }

  static CompletableFuture<InetAddress> run(
      List<InetAddress> addresses, int port, Duration limit, Executor threads) {
    AddressRace race = new AddressRace(addresses.size(), port, limit, threads);
    race.start(addresses);
    return race.winner;
  }

  private void start(List<InetAddress> addresses) {
    if (addresses.isEmpty() || winner.isDone()) {
      return;
    }
    CompletableFuture<Void> attempt =
        CompletableFuture.runAsync(() -> connect(addresses.get(0)), threads);
    attempt.exceptionally(this::abort);
    // The timeout completes a copy, because a late thread skips a task whose future is complete.
    attempt
        .copy()
        .completeOnTimeout(null, DELAY_MILLIS, TimeUnit.MILLISECONDS)
        .thenRun(() -> start(addresses.subList(1, addresses.size())))
        .exceptionally(this::abort);
  }

  /** Ends the race after an unexpected failure, such as a thread that cannot be created. */
  private @Nullable Void abort(Throwable failure) {
    winner.completeExceptionally(failure);
    return null;
  }

  private void connect(InetAddress address) {
    long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
    try (Socket socket = new Socket()) {
      // After a normal close, Linux would keep the local port for a minute, and a node may need it.
      socket.setSoLinger(true, 0);
      socket.setReuseAddress(true); // NodePorts gives the reason.
      socket.connect(new InetSocketAddress(address, port), (int) Math.max(DELAY_MILLIS, millis));
      winner.complete(address);
    } catch (IOException e) {
      isRefused.compareAndSet(false, !(e instanceof SocketTimeoutException));
      if (running.decrementAndGet() == 0) {
        winner.completeExceptionally(
            isRefused.get()
                ? new ConnectException("no address accepts connections at port " + port)
                : new HttpConnectTimeoutException("HTTP connect timed out"));
      }
    }
  }
}
