package io.raftlessons.core;

import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.runtime.SerialExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The status that a server publishes to other threads: its role, term and leader, and why it
 * stopped if it failed. The raft loop writes it; any thread may read it.
 */
public final class Standing {
  /**
   * The status at one moment.
   *
   * @param leader the leader's id; "" if unknown
   * @param failure why the server has stopped by itself; empty if it has not
   */
  public record Status(Role role, long term, String leader, Optional<Throwable> failure) {
    /** Creates the status of a server that has not failed. */
    public Status(Role role, long term, String leader) {
      this(role, term, leader, Optional.empty());
    }
  }

  private static final class Watcher {
    private final Consumer<Status> observer;

    /** Runs the observer's calls in order, even if it blocks in one of them. */
    private final Executor queue;

    /** Whether the observer has received a failure. Only the tasks of {@link #queue} use it. */
    private boolean knowsFailure;

    Watcher(Consumer<Status> observer, Executor callbacks) {
      this.observer = observer;
      queue = new SerialExecutor(callbacks);
    }

    /** Reports a status. A failure during the registration arrives twice, but is reported once. */
    void report(Status status) {
      queue.execute(
          () -> {
            if (!knowsFailure) {
              knowsFailure = status.failure().isPresent();
              observer.accept(status);
            }
          });
    }
  }

  private final Executor callbacks;
  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
  private volatile Status status;
  private volatile boolean isShutDown;

  /**
   * @param callbacks runs the calls of the observers
   */
  public Standing(long term, Executor callbacks) {
    this.callbacks = callbacks;
    status = new Status(Role.FOLLOWER, term, "");
  }

  public Status status() {
    return status;
  }

  /** Returns the statistic {@code state}: the role in a status, or SHUTDOWN after a shutdown. */
  public String stateOf(Status now) {
    return isShutDown ? "SHUTDOWN" : now.role().toString();
  }

  /** Returns the id of the leader, if it is known. */
  public Optional<String> leader() {
    return Optional.of(status.leader()).filter(id -> !id.isEmpty());
  }

  /**
   * Returns why the server stopped by itself, if it did: a store failed, or the core found a
   * contradiction.
   */
  public Optional<Throwable> failure() {
    return status.failure();
  }

  /**
   * Registers an observer that is called at every change, in order. If the server has already
   * failed, the observer is called with that status.
   */
  public void observe(Consumer<Status> observer) {
    Watcher watcher = new Watcher(observer, callbacks);
    watchers.add(watcher); // first, so that no failure can pass between the two lines
    Status now = status;
    if (now.failure().isPresent()) {
      watcher.report(now);
    }
  }

  /** Publishes a change. Runs on the raft loop. */
  public void changed(RoleChanged change) {
    publish(new Status(change.role(), change.term(), change.leader()));
  }

  /** Records why the server failed, and publishes that it has stopped. Runs on the raft loop. */
  public void failed(Throwable cause) {
    publish(new Status(Role.FOLLOWER, status.term(), "", Optional.of(cause)));
  }

  /**
   * Publishes the status of a follower without a leader, so that no caller takes a stopped server
   * for a leader. Runs on the raft loop.
   */
  public void stopped() {
    isShutDown = true;
    publish(new Status(Role.FOLLOWER, status.term(), "", status.failure()));
  }

  private void publish(Status now) {
    if (now.equals(status)) {
      return;
    }
    status = now;
    for (Watcher watcher : watchers) {
      watcher.report(now);
    }
  }
}
