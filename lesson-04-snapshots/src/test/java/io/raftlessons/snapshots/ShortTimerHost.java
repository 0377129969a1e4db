package io.raftlessons.snapshots;

import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.Transport;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * A host on which the timers with one delay fire early, so that a test need not wait for them.
 *
 * @param delay the exact delay of these timers. All other timers keep their delays
 */
record ShortTimerHost(Host host, Duration delay) implements Host {
  private static final Duration SHORT_DELAY = Duration.ofMillis(10);

  private record Loop(EventLoop loop, Duration delay) implements EventLoop {
    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      boolean isShortened = delayNanos == delay.toNanos();
      return loop.schedule(isShortened ? SHORT_DELAY.toNanos() : delayNanos, task);
    }

    @Override
    public long now() {
      return loop.now();
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public boolean inLoop() {
      return loop.inLoop();
    }

    @Override
    public Timer whenClosed(Runnable task) {
      return loop.whenClosed(task);
    }
  }

  @Override
  public EventLoop loop(String name) {
    return new Loop(host.loop(name), delay);
  }

  @Override
  public Transport transport() {
    return host.transport();
  }

  @Override
  public Disk disk() {
    return host.disk();
  }

  @Override
  public RandomGenerator random() {
    return host.random();
  }

  @Override
  public long wallClockMillis() {
    return host.wallClockMillis();
  }

  @Override
  public Executor callbacks() {
    return host.callbacks();
  }

  @Override
  public void serverFailed(String id, Throwable cause) {
    host.serverFailed(id, cause);
  }
}
