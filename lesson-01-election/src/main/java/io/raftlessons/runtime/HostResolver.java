package io.raftlessons.runtime;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Resolves host names on threads of their own, because a name server may take many seconds. There
 * is at most one such thread for each name. Thread-safe.
 */
final class HostResolver {
  /** Returns all addresses of a name, and may block. */
  interface Lookup {
    InetAddress[] byName(String host) throws UnknownHostException;
  }

  static final Lookup SYSTEM = InetAddress::getAllByName;

  private final String threadName;
  private final Lookup lookup;

  /** The lookups that have not ended, by host name. */
  private final Map<String, CompletableFuture<InetAddress[]>> running = new ConcurrentHashMap<>();

  HostResolver(String threadName, Lookup lookup) {
    this.threadName = threadName;
    this.lookup = lookup;
  }

  CompletableFuture<InetAddress[]> resolve(String host) {
    return running.computeIfAbsent(host, this::start);
  }

  private CompletableFuture<InetAddress[]> start(String host) {
    CompletableFuture<InetAddress[]> result = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                result.complete(lookup.byName(host));
              } catch (UnknownHostException | RuntimeException e) {
                result.completeExceptionally(e);
              } finally {
                running.remove(host);
              }
            },
            threadName);
    thread.setDaemon(true);
    thread.start();
    return result;
  }
}
