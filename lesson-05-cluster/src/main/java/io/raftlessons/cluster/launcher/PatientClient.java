package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.diagnosis.Diagnosis;
import io.raftlessons.cluster.http.AddressRace;
import io.raftlessons.cluster.http.AdminHttp;
import io.raftlessons.cluster.http.RequestFailure;
import io.raftlessons.cluster.http.RequestFailure.Kind;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reads from admin ports, and tells a slow node from one that is down. After a timeout it asks
 * again with more time. Thread-safe.
 */
final class PatientClient {
  /** Time within which a healthy node answers. */
  static final Duration USUAL_LIMIT = Diagnosis.USUAL_LIMIT;

  /** Time that commands give a node that has missed the usual limit. */
  static final Duration LONG_LIMIT = Duration.ofSeconds(15);

  /** Limit for one round trip. The kernel accepts a connection even if the process is slow. */
  static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

  /**
   * The result of a request. It has either a value or a failure.
   *
   * @param sentMillis when the last request was sent, by this machine's wall clock
   * @param tookMillis how long the last request took
   */
  record Reply<T>(
      Optional<T> value, Optional<RequestFailure> failure, long sentMillis, long tookMillis) {
    private boolean timedOut() {
      return failure
          .filter(why -> why.kind() == Kind.SLOW || why.kind() == Kind.CONNECT_TIMEOUT)
          .isPresent();
    }
  }

  private final AdminHttp http;
  private final Duration first;
  private final Duration second;
  private final Consumer<String> progress;

  /** The nodes that have missed the first limit. Later requests get the second one at once. */
  private final Set<URI> slow = ConcurrentHashMap.newKeySet();

  /**
   * @param second the limit of the second request. There is none unless it is longer than the first
   * @param progress gets a line for the user before a node is asked again
   */
  PatientClient(AdminHttp http, Duration first, Duration second, Consumer<String> progress) {
    this.http = http;
    this.first = first;
    this.second = second;
    this.progress = progress;
  }

  /** Returns a client that asks only once, for commands that can do without a slow node. */
  static PatientClient once(AdminHttp http) {
    return once(http, USUAL_LIMIT);
  }

  /** Returns a client that asks only once, with this limit. */
  static PatientClient once(AdminHttp http, Duration limit) {
    return new PatientClient(http, limit, limit, line -> {});
  }

  /**
   * Sends a GET request. The future does not fail.
   *
   * @param node the URL of an admin port
   */
  <T> CompletableFuture<Reply<T>> get(URI node, String path, Class<T> type) {
    if (slow.contains(node) || second.compareTo(first) <= 0) {
      // An explanation waits for a connection, and the common pool may have only one thread.
      return send(node, path, type, second)
          .thenApplyAsync(reply -> explain(node, reply), Thread::startVirtualThread);
    }
    return send(node, path, type, first)
        .thenCompose(
            reply -> {
              if (!reply.timedOut()) {
                return CompletableFuture.completedFuture(reply);
              }
              if (slow.add(node)) {
                progress.accept(
                    String.format(
                        Locale.ROOT,
                        "%s needs more than %d s; asking again for up to %d s",
                        node,
                        first.toSeconds(),
                        second.toSeconds()));
              }
              return get(node, path, type);
            });
  }

  private <T> CompletableFuture<Reply<T>> send(
      URI node, String path, Class<T> type, Duration limit) {
    long sent = System.currentTimeMillis();
    long start = System.nanoTime();
    return http.send("GET", node.resolve(path), limit, type)
        // The request's own limit ends with the headers, but a node may hang after them.
        .orTimeout(limit.plus(first).toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (value, failure) ->
                new Reply<>(
                    Optional.ofNullable(value),
                    Optional.ofNullable(failure).map(RequestFailure::of),
                    sent,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)));
  }

  /** Finds out whether a timeout is that of a node that listens, or that of the network. */
  private <T> Reply<T> explain(URI node, Reply<T> reply) {
    if (!reply.timedOut()) {
      return reply;
    }
    String limit = " within " + Math.round(reply.tookMillis() / 1000.0) + " s";
    RequestFailure failure =
        reply.failure().orElseThrow().kind() == Kind.SLOW || accepts(node)
            ? new RequestFailure(Kind.SLOW, "it accepts connections, but gave no answer" + limit)
            : new RequestFailure(Kind.CONNECT_TIMEOUT, "no connection" + limit);
    return new Reply<>(
        Optional.empty(), Optional.of(failure), reply.sentMillis(), reply.tookMillis());
  }

  private static boolean accepts(URI node) {
    return AddressRace.accepts(node.getHost(), AdminHttp.port(node), CONNECT_LIMIT);
  }
}
