package io.raftlessons.membership;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores observations until a thread of the caller takes them, like HashiCorp's non-blocking
 * Observer. If there is no room, an observation is dropped and counted. Pass this object to {@code
 * registerObserver}. Thread-safe.
 */
public final class Observer implements Consumer<Observation> {
  private final int capacity;
  private final Predicate<? super Observation> filter;
  private final Queue<Observation> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong observed = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();

  /**
   * @param capacity how many observations are stored at most, at least 1
   * @param filter selects the observations; called on the callbacks executor
   */
  public Observer(int capacity, Predicate<? super Observation> filter) {
    if (capacity < 1) {
      throw new IllegalArgumentException("capacity is " + capacity + ", but must be at least 1");
    }
    this.capacity = capacity;
    this.filter = filter;
  }

  /** Stores an observation. Called on the callbacks executor, one at a time. */
  @Override
  public void accept(Observation observation) {
    if (!filter.test(observation)) {
      return;
    }
    if (waiting.get() < capacity) {
      waiting.incrementAndGet();
      queue.add(observation);
      observed.incrementAndGet();
    } else {
      dropped.incrementAndGet();
    }
  }

  /** Returns the oldest observation and removes it; null if there is none. Does not wait. */
  public @Nullable Observation poll() {
    Observation oldest = queue.poll();
    if (oldest != null) {
      waiting.decrementAndGet();
    }
    return oldest;
  }

  /** Returns how many observations were stored, including those that were already taken. */
  public long observed() {
    return observed.get();
  }

  /** Returns how many selected observations were dropped because there was no room. */
  public long dropped() {
    return dropped.get();
  }
}
