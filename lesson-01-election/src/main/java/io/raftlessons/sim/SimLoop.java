package io.raftlessons.sim;

import io.raftlessons.runtime.EventLoop;

/**
 * An event loop in virtual time. It uses the server's clock, which may run fast or slow. A task
 * that waits for the disk keeps the loop busy, and all later tasks wait.
 */
final class SimLoop implements EventLoop {
  private final Timeline timeline;
  private final SimHost host;
  private final int number;
  private long busyUntil;

  SimLoop(Timeline timeline, SimHost host, int number) {
    this.timeline = timeline;
    this.host = host;
    this.number = number;
  }

  @Override
  public long now() {
    return host.localTime(timeline.now());
  }

  @Override
  public void execute(Runnable task) {
    host.mayThrow("before a task is posted");
    timeline.post(timeline.now(), this, task);
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    host.mayThrow("before an alarm is set");
    long at = timeline.now() + host.worldSpan(Math.max(0, delayNanos));
    SimEvent event = timeline.post(at, this, task);
    return event::cancel;
  }

  boolean dead() {
    return host.dead();
  }

  SimHost host() {
    return host;
  }

  int number() {
    return number;
  }

  long busyUntil() {
    return busyUntil;
  }

  void busyUntil(long time) {
    busyUntil = Math.max(busyUntil, time);
  }
}
