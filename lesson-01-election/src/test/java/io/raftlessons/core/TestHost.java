package io.raftlessons.core;

import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Host;
import io.raftlessons.runtime.PeerIdentity;
import io.raftlessons.runtime.Transport;
import io.raftlessons.sim.FreshStrings;
import io.raftlessons.wire.Envelope;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A host without threads, network and disk. Subclasses decide when its loops run, what time it is
 * and where messages go.
 */
public abstract class TestHost implements Host {
  protected final Map<String, Loop> loops = new TreeMap<>();
  private final RandomGenerator random;
  private Consumer<Envelope> handler = message -> {};

  protected TestHost(RandomGenerator random) {
    this.random = random;
  }

  /** Returns the time in nanoseconds. */
  protected abstract long now();

  /** Takes a message that this server sends. */
  protected abstract void send(Envelope message);

  private static final int MOST_RINGS = 1_000;

  /** A loop that runs tasks in the order of posting and timers in the order of time. */
  public final class Loop implements EventLoop {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final List<Alarm> alarms = new ArrayList<>();

    /** How often a timer fired at the time {@code rungAt}. */
    private int rings;

    private long rungAt;

    /** Runs before each task is posted. A test may throw an error here. */
    public Runnable beforePost = () -> {};

    private final class Alarm implements Timer {
      final long at;
      final Runnable task;

      Alarm(long at, Runnable task) {
        this.at = at;
        this.task = task;
      }

      @Override
      public void cancel() {
        alarms.remove(this);
      }
    }

    @Override
    public long now() {
      return TestHost.this.now();
    }

    @Override
    public void execute(Runnable task) {
      beforePost.run();
      tasks.add(task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      Alarm alarm = new Alarm(now() + Math.max(0, delayNanos), task);
      alarms.add(alarm);
      alarms.sort(Comparator.comparingLong(a -> a.at));
      return alarm;
    }

    /**
     * Runs the timer that is due first. Returns whether there was one.
     *
     * @throws AssertionError if timers keep firing although no time passes
     */
    public boolean ring() {
      boolean due = !alarms.isEmpty() && alarms.get(0).at <= now();
      if (due) {
        rings = now() == rungAt ? rings + 1 : 1;
        rungAt = now();
        if (rings > MOST_RINGS) {
          throw new AssertionError(
              "a timer fired "
                  + MOST_RINGS
                  + " times at the same moment: it sets itself without a delay");
        }
        alarms.remove(0).task.run();
      }
      return due;
    }

    /** Runs the task that was posted first. Returns whether there was one. */
    public boolean work() {
      Runnable task = tasks.poll();
      if (task != null) {
        task.run();
      }
      return task != null;
    }

    /** Runs all due timers and posted tasks, including those that they post. */
    public void run() {
      boolean busy = true;
      while (busy) {
        busy = ring() || work();
      }
    }

    /** Returns whether no task waits. */
    public boolean idle() {
      return tasks.isEmpty();
    }

    /** Returns when the next timer is due, or {@link Long#MAX_VALUE} if no timer waits. */
    public long nextAlarm() {
      return alarms.isEmpty() ? Long.MAX_VALUE : alarms.get(0).at;
    }

    /** Returns how many timers wait. */
    public int alarms() {
      return alarms.size();
    }
  }

  /** Passes a message from the network to the server. Runs no loop. */
  protected final void arrive(Envelope message) {
    handler.accept(FreshStrings.in(message));
  }

  @Override
  public final Loop loop(String name) {
    return loops.computeIfAbsent(name, n -> new Loop());
  }

  public final Loop raft() {
    return loop("raft");
  }

  public final Loop io() {
    return loop("io");
  }

  /** The conditions that this host's transport sets for its server. */
  public Transport.Demands demands = Transport.Demands.NONE;

  /** The id of the disk that the server has named to its transport; 0 if it has named none. */
  public long storage;

  /** Returns who answers at an address. */
  public Function<String, CompletableFuture<Optional<PeerIdentity>>> identities =
      address -> CompletableFuture.completedFuture(Optional.empty());

  /** Logs nothing, because the test judges the failure. */
  @Override
  public void serverFailed(String id, Throwable cause) {}

  /** Drops the task, because a run must not depend on a real clock. */
  @Override
  public void scheduleWatchdog(long delayNanos, Runnable task) {}

  @Override
  public final Transport transport() {
    return new Transport() {
      @Override
      public void send(Envelope envelope) {
        TestHost.this.send(envelope);
      }

      @Override
      public void handle(Consumer<Envelope> newHandler) {
        handler = newHandler;
      }

      @Override
      public void storage(long id) {
        storage = id;
      }

      @Override
      public CompletableFuture<Optional<PeerIdentity>> identify(
          String id, String address, Duration limit) {
        return identities.apply(address);
      }

      @Override
      public Demands demands() {
        return demands;
      }

      @Override
      public void close() {
        handler = message -> {};
      }
    };
  }

  @Override
  public final Disk disk() {
    throw new UnsupportedOperationException(
        "these tests keep their stores in memory and have no disk");
  }

  @Override
  public final RandomGenerator random() {
    return random;
  }

  @Override
  public final long wallClockMillis() {
    return 0;
  }

  @Override
  public final Executor callbacks() {
    return loop("callbacks")::execute;
  }
}
