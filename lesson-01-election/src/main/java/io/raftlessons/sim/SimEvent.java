package io.raftlessons.sim;

import org.jspecify.annotations.Nullable;

/**
 * A future event of a simulated world: a task that runs at a certain time, on a loop or for the
 * world itself.
 */
final class SimEvent implements Comparable<SimEvent> {
  private final long number;
  private final @Nullable SimLoop loop;
  private long at;
  private @Nullable Runnable task;

  /**
   * @param number the position of the event in the order of posting; it orders events of the same
   *     time
   */
  SimEvent(long number, long at, @Nullable SimLoop loop, Runnable task) {
    this.number = number;
    this.at = at;
    this.loop = loop;
    this.task = task;
  }

  long at() {
    return at;
  }

  /** Postpones the event. It keeps its number, and so its place in the order of posting. */
  void postpone(long time) {
    at = time;
  }

  @Nullable SimLoop loop() {
    return loop;
  }

  /** Returns the task; null if the event was cancelled. */
  @Nullable Runnable task() {
    return task;
  }

  void cancel() {
    task = null;
  }

  @Override
  public int compareTo(SimEvent other) {
    return at != other.at ? Long.compare(at, other.at) : Long.compare(number, other.number);
  }
}
