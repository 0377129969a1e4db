package io.raftlessons.cluster.node;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Open resources. They are closed in reverse order. */
public final class Resources implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Resources.class);

  private record Named(String name, AutoCloseable resource) {}

  private final Deque<Named> open = new ArrayDeque<>();

  /** Adds a resource under the name of its class, and returns it. */
  public <C extends AutoCloseable> C add(C resource) {
    add(resource.getClass().getSimpleName(), resource);
    return resource;
  }

  /** Adds a resource whose class has no useful name. */
  void add(String name, AutoCloseable resource) {
    open.push(new Named(name, resource));
  }

  /**
   * Closes all resources, even if one of them fails. Idempotent; called by one thread at a time.
   */
  @Override
  public void close() {
    close(name -> {});
  }

  /** Does the same as {@link #close()}, and announces each resource's name before closing it. */
  void close(Consumer<String> next) {
    closeAllBut(0, next);
  }

  /** Returns the number of open resources. */
  int size() {
    return open.size();
  }

  /** Closes the newest resources, until only {@code count} remain. */
  void closeAllBut(int count, Consumer<String> next) {
    while (open.size() > count) {
      Named last = open.pop();
      next.accept(last.name());
      try {
        last.resource().close();
      } catch (Exception e) {
        log.warn("closing {} failed", last.name(), e);
      }
    }
  }
}
