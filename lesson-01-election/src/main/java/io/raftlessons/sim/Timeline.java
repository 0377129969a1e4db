package io.raftlessons.sim;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The virtual time of a simulated world: its future events in order. Events of the same time happen
 * in the order of posting. While a task runs, its loop's time may run ahead of the world's time,
 * because each call on a disk takes time.
 */
final class Timeline implements SimDisk.Clock {
  private static final long MAX_EVENTS = 5_000_000;

  private final Consumer<SimHost> crash;
  private final PriorityQueue<SimEvent> queue = new PriorityQueue<>();

  private long numbered;
  private long events;

  /** The number of events after which the run ends with a violation. */
  private long longest = Long.MAX_VALUE;

  /** When the current event began. */
  private long eventAt;

  /** The time of the loop that runs the current event, including the time of its disk calls. */
  private long cursor;

  /** The loop whose task is running; null between events and while the world itself runs a task. */
  private @Nullable SimLoop running;

  private long hash;

  /** The first violation; null if there is none. */
  private @Nullable Violation violation;

  /**
   * @param crash called when a server goes down during a disk operation
   */
  Timeline(Consumer<SimHost> crash) {
    this.crash = crash;
  }

  /** Ends the run with a violation if it takes more than this number of events. */
  void noLongerThan(long events) {
    longest = events;
  }

  /** Ends the run with this violation after the current event. */
  void end(Violation broken) {
    if (violation == null) {
      violation = broken;
    }
  }

  /**
   * Schedules a task.
   *
   * @param at virtual time in nanoseconds
   * @param loop the loop that runs the task; null for the world itself
   */
  SimEvent post(long at, @Nullable SimLoop loop, Runnable task) {
    SimEvent event = new SimEvent(numbered++, at, loop, task);
    queue.add(event);
    return event;
  }

  /** Implements {@link SimWorld#runUntil(long, BooleanSupplier)}. */
  boolean runUntil(long nanos, BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      SimEvent event = queue.peek();
      if (event == null || event.at() > nanos) {
        eventAt = Math.max(eventAt, nanos);
        cursor = eventAt;
        return condition.getAsBoolean();
      }
      queue.poll();
      runEvent(event);
      if (violation != null) {
        throw violation;
      }
    }
    return true;
  }

  private void runEvent(SimEvent event) {
    Runnable task = event.task();
    SimLoop loop = event.loop();
    if (task == null || (loop != null && loop.dead())) {
      return;
    }
    if (loop != null && loop.busyUntil() > event.at()) {
      event.postpone(loop.busyUntil());
      queue.add(event);
      return;
    }
    if (++events > MAX_EVENTS) {
      end(
          new Violation(
              "Progress", MAX_EVENTS + " events without an end: something repeats for ever"));
    }
    if (events > longest) {
      end(new Violation("NoLonger", "more than " + longest + " events"));
    }
    eventAt = event.at();
    cursor = event.at();
    hash(event.at() ^ (loop == null ? -1 : loop.number()));
    running = loop;
    try {
      task.run();
      if (loop != null) {
        loop.host().requirePower(); // the server may have caught the Crash
      }
    } catch (SimDisk.Crash down) {
      if (loop == null) {
        throw down;
      }
      crash.accept(loop.host());
    } catch (SimErrors.Injected error) {
      // A loop continues after a task that throws. The server must have stopped itself.
    } finally {
      running = null;
    }
    if (loop != null) {
      loop.busyUntil(cursor);
    }
    cursor = event.at();
  }

  @Nullable SimLoop running() {
    return running;
  }

  @Override
  public long now() {
    return cursor;
  }

  @Override
  public void charge(long nanos) {
    cursor += nanos;
  }

  @Override
  public long worldNow() {
    return eventAt;
  }

  /** Returns how many events have happened. */
  long events() {
    return events;
  }

  /** Makes {@link #hash()} depend on this value. */
  void hash(long value) {
    hash = hash * 31 + value;
  }

  /** Returns a hash of the time and the loop of every event so far. */
  long hash() {
    return hash;
  }
}
