package io.raftlessons.membership;

import io.raftlessons.core.Role;
import io.raftlessons.core.Standing;
import io.raftlessons.membership.MembershipEffect.HeartbeatFailed;
import io.raftlessons.membership.MembershipEffect.HeartbeatResumed;
import io.raftlessons.membership.Observation.FailedHeartbeatObservation;
import io.raftlessons.membership.Observation.LeaderObservation;
import io.raftlessons.membership.Observation.PeerObservation;
import io.raftlessons.membership.Observation.RaftState;
import io.raftlessons.membership.Observation.ResumedHeartbeatObservation;
import io.raftlessons.replication.Replica;
import io.raftlessons.runtime.SerialExecutor;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Reports changes to the observers of a server, on the callbacks executor. Each observer gets them
 * in order. A blocked observer does not delay the others.
 */
final class Observers {
  private static final class Registered {
    final Consumer<Observation> observer;
    final Executor queue;

    /** Whether the observer has received a failure. Only the tasks of {@link #queue} use it. */
    boolean knowsFailure;

    Registered(Consumer<Observation> observer, Executor callbacks) {
      this.observer = observer;
      queue = new SerialExecutor(callbacks);
    }
  }

  private final Executor callbacks;

  /** Runs the comparisons of an old state with a new one, which must happen in order. */
  private final Executor changes;

  private final List<Registered> observers = new CopyOnWriteArrayList<>();
  private volatile Standing.Status standing = new Standing.Status(Role.FOLLOWER, 0, "");
  private Configuration configuration;
  private final LeaderNotification leaderNotification = new LeaderNotification();

  public Observers(Executor callbacks, Configuration configuration) {
    this.callbacks = callbacks;
    changes = new SerialExecutor(callbacks);
    this.configuration = configuration;
  }

  /** Starts to report the changes of this server. */
  public void observe(Replica replica) {
    replica.observe(this::noteStatus);
    replica.on(
        HeartbeatFailed.class, failed -> changes.execute(() -> notifyObservers(failed(failed))));
    replica.on(
        HeartbeatResumed.class,
        resumed ->
            changes.execute(
                () -> notifyObservers(new ResumedHeartbeatObservation(resumed.member()))));
  }

  private static Observation failed(HeartbeatFailed failed) {
    return new FailedHeartbeatObservation(failed.member(), Duration.ofNanos(failed.silentNanos()));
  }

  public LeaderNotification leaderNotification() {
    return leaderNotification;
  }

  /**
   * Registers an observer. If the server has already failed, the observer gets that failure. May be
   * called on any thread.
   *
   * @return a task that removes the observer
   */
  public Runnable register(Consumer<Observation> observer) {
    Registered registered = new Registered(observer, callbacks);
    observers.add(registered); // first, so that no failure can pass between the two lines
    Standing.Status now = standing;
    if (now.failure().isPresent()) {
      notifyObserver(registered, new RaftState(now.role(), now.term(), now.failure()));
    }
    return () -> observers.remove(registered);
  }

  /** Notes the current status and reports its changes. Called on the callbacks executor. */
  void noteStatus(Standing.Status now) {
    Standing.Status before = standing;
    standing = now;
    leaderNotification.noteStatus(now);
    if (now.role() != before.role() || !now.failure().equals(before.failure())) {
      notifyObservers(new RaftState(now.role(), now.term(), now.failure()));
    }
    if (!now.leader().equals(before.leader())) {
      notifyObservers(new LeaderObservation(now.leader()));
    }
  }

  /** Notes the current configuration and reports its changes. Called on the raft loop. */
  public void configuration(Configuration now) {
    changes.execute(() -> compare(now));
  }

  private void compare(Configuration now) {
    Configuration before = configuration;
    configuration = now;
    for (Server server : now.getServersList()) {
      if (!before.getServersList().contains(server)) {
        notifyObservers(new PeerObservation(server, false));
      }
    }
    for (Server server : before.getServersList()) {
      if (Configurations.find(now, server.getId()) == null) {
        notifyObservers(new PeerObservation(server, true));
      }
    }
  }

  /**
   * Calls each observer in a separate task. If one throws an exception, the host logs it, and the
   * others are not affected.
   */
  private void notifyObservers(Observation observation) {
    for (Registered registered : observers) {
      notifyObserver(registered, observation);
    }
  }

  /** Calls one observer. A failure during its registration arrives twice, but is reported once. */
  private void notifyObserver(Registered registered, Observation observation) {
    boolean isFailure = observation instanceof RaftState state && state.failure().isPresent();
    registered.queue.execute(
        () -> {
          if (observers.contains(registered) && !(isFailure && registered.knowsFailure)) {
            registered.knowsFailure |= isFailure;
            registered.observer.accept(observation);
          }
        });
  }
}
