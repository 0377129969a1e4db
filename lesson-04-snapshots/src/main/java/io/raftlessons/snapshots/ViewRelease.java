package io.raftlessons.snapshots;

import io.raftlessons.replication.MachineGuard;
import io.raftlessons.replication.ReleasableSnapshot;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.EventLoop;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Releases a view of the state machine exactly once, even if the view is never written. */
final class ViewRelease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ViewRelease.class);

  private final StateMachine.Snapshot view;
  private final AtomicBoolean released = new AtomicBoolean();
  private final EventLoop.Timer whenClosed;

  /**
   * @param writer the loop that writes the view. If the loop is closed first, it drops that task
   */
  ViewRelease(StateMachine.Snapshot view, EventLoop writer) {
    this.view = view;
    whenClosed = writer.whenClosed(this::release);
  }

  @Override
  public void close() {
    release();
    whenClosed.cancel();
  }

  private void release() {
    if (!released.getAndSet(true)) {
      release(view);
    }
  }

  /** Releases a view if it holds a resource, and only logs a failure. */
  static void release(StateMachine.Snapshot view) {
    if (view instanceof ReleasableSnapshot releasable) {
      try {
        MachineGuard.run(releasable::release);
      } catch (Throwable e) {
        LOG.warn("the state machine cannot release the view of a snapshot", e);
      }
    }
  }
}
