package io.raftlessons.testing;

import io.raftlessons.replication.SimulatedCallbacks;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.Transport;
import io.raftlessons.sim.SimHost;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The host of one start of a server in a {@link SimulatedGroup}. It records the server's futures,
 * and lets no caller block on them.
 */
record GroupHost(SimHost host, OpenFutures futures, BooleanSupplier hasCrashed)
    implements Host, SimulatedCallbacks {

  @Override
  public void created(CompletableFuture<?> future) {
    futures.add(future, this);
  }

  @Override
  public String adviceOnWaiting() {
    if (hasCrashed.getAsBoolean()) {
      return "server "
          + host.id()
          + " has crashed, so the futures of that Raft object never complete, even after a restart."
          + " A command may still take effect. Check isDone() instead of waiting, and get a running"
          + " server from group.raft(id) for each call";
    }
    return "this future of server "
        + host.id()
        + " cannot complete during join(), get() or close(), because a SimulatedGroup runs only"
        + " inside its own methods. Call group.await(future) in the test, or"
        + " group.await(raft.shutdown()) to close a server. In a callback, use thenCompose";
  }

  @Override
  public Executor callbacks() {
    return this;
  }

  @Override
  public void execute(Runnable callback) {
    host.callbacks().execute(callback);
  }

  @Override
  public EventLoop loop(String name) {
    return host.loop(name);
  }

  /** Logs nothing, because the test judges the failure. */
  @Override
  public void serverFailed(String id, Throwable cause) {}

  /** Drops the task, because a run must not depend on a real clock. */
  @Override
  public void scheduleWatchdog(long delayNanos, Runnable task) {}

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
}
