package io.raftlessons.runtime;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host of a server in production: one thread per loop, started at the loop's first use. If the
 * machine {@link #hasFewProcessors}, the loop {@code raft} uses the thread of a {@link
 * NetworkTransport}, so its tasks must not block. Callbacks run one at a time, in the order in
 * which they were posted. If one of them sleeps, waits for a lock or a future, or runs for a
 * second, the following ones run on another thread. A shorter wait for a socket delays the
 * following callbacks, including the calls of observers. All threads are daemons.
 *
 * <p>{@link #close} ends the loops and the callbacks, which this host created. The caller owns the
 * transport and the disk, and closes the transport before or after the host.
 */
public final class RealHost implements Host, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RealHost.class);

  /** How long a close waits for the callbacks. A callback that takes longer is not interrupted. */
  private static final long CLOSE_WAIT_SECONDS = 2;

  private final String name;
  private final Transport transport;

  /** The disk; null if the program opened the stores itself. */
  private final @Nullable Disk disk;

  private final RandomGenerator random;
  private final CallbackThreads callbacks;
  private final Map<String, EventLoop> loops = new TreeMap<>();

  /** Closes each loop. */
  private final List<Runnable> closers = new ArrayList<>();

  private boolean closed;

  /** Creates a host with unpredictable random numbers. */
  public RealHost(String name, Transport transport, Disk disk) {
    this(name, transport, disk, new SecureRandom().nextLong());
  }

  /** Creates a host without a disk, for a server whose stores are already open. */
  public RealHost(String name, Transport transport) {
    this(new SecureRandom().nextLong(), name, transport, null);
  }

  /**
   * Creates a host with reproducible random numbers.
   *
   * @param name the beginning of the names of its threads
   */
  public RealHost(String name, Transport transport, Disk disk, long seed) {
    this(seed, name, transport, disk);
  }

  private RealHost(long seed, String name, Transport transport, @Nullable Disk disk) {
    this.name = name;
    this.transport = transport;
    this.disk = disk;
    random = new SplittableRandom(seed);
    callbacks = new CallbackThreads(name + "-callbacks");
  }

  /** {@inheritDoc} After {@link #close} a new loop drops all tasks. */
  @Override
  public EventLoop loop(String loop) {
    synchronized (loops) {
      return loops.computeIfAbsent(loop, this::start);
    }
  }

  private EventLoop start(String loop) {
    return loop.equals("raft") && hasFewProcessors() ? startOnTransport(loop) : startThread(loop);
  }

  /** Starts a loop on the thread of the transport, or on a new one if the transport has none. */
  private EventLoop startOnTransport(String loop) {
    if (transport instanceof NetworkTransport network) {
      return startOn(network, loop).orElseGet(() -> startThread(loop));
    }
    return startThread(loop);
  }

  private EventLoop startThread(String loop) {
    ThreadEventLoop own = new ThreadEventLoop(name + "-" + loop);
    closers.add(own::close);
    if (closed) {
      own.close();
    }
    return own;
  }

  /**
   * Starts a loop on the thread of a transport. Returns empty if that thread has ended or this host
   * is closed.
   */
  private Optional<EventLoop> startOn(NetworkTransport network, String loop) {
    Optional<NetworkLoop> shared = closed ? Optional.empty() : network.loop(name + "-" + loop);
    shared.ifPresent(started -> closers.add(started::close));
    return shared.map(EventLoop.class::cast);
  }

  /**
   * Returns whether this machine has fewer than four processors. On such a machine, the threads of
   * a server and of the JIT compiler compete for processor time.
   */
  public static boolean hasFewProcessors() {
    return Runtime.getRuntime().availableProcessors() < 4;
  }

  /**
   * Lets a loop use the thread of a transport. With few processors, waking another thread for each
   * message costs more than working in parallel gains. The tasks of the loop must never block.
   *
   * @throws IllegalStateException if the loop is already in use, or the transport is closed
   */
  public void runOnThreadOf(NetworkTransport network, String loop) {
    synchronized (loops) {
      requireUnused(loop);
      loops.put(
          loop,
          startOn(network, loop)
              .orElseThrow(() -> new IllegalStateException("the transport is closed")));
    }
  }

  /**
   * Does the same as {@link #runOnThreadOf(NetworkTransport, String)}. Compiled programs call it.
   */
  public void runOnThreadOf(GrpcTransport network, String loop) {
    runOnThreadOf((NetworkTransport) network, loop);
  }

  /**
   * Lets a loop use the thread of another loop.
   *
   * @throws IllegalStateException if the loop is already in use
   */
  public void runOnThreadOf(String other, String loop) {
    synchronized (loops) {
      requireUnused(loop);
      loops.put(loop, loop(other));
    }
  }

  private void requireUnused(String loop) {
    if (closed || loops.containsKey(loop)) {
      throw new IllegalStateException("loop " + loop + " has already started");
    }
  }

  @Override
  public Transport transport() {
    return transport;
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if the host was created without a disk
   */
  @Override
  public Disk disk() {
    if (disk == null) {
      throw new IllegalStateException("host " + name + " was created without a disk");
    }
    return disk;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public long wallClockMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public Executor callbacks() {
    return callbacks;
  }

  /** Drops the task, because the loops of this host report their end. */
  @Override
  public void scheduleWatchdog(long delayNanos, Runnable task) {}

  /**
   * Lets running tasks finish and drops the tasks that wait on the loops. Callbacks that were
   * already posted still run; later ones run on the thread that posts them. Waits at most 5 seconds
   * for each loop and 2 seconds for the callbacks. Idempotent.
   */
  @Override
  public void close() {
    List<Runnable> all;
    synchronized (loops) {
      closed = true;
      all = List.copyOf(closers);
    }
    all.forEach(Runnable::run);
    try {
      if (!callbacks.close(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("host {}: a callback is still running", name);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Closes this host on a new thread, so that a callback may call this method.
   *
   * @return a future that completes on that thread, after {@link #close}
   */
  public CompletableFuture<@Nullable Void> closeSoon() {
    return CompletableFuture.runAsync(this::close, task -> daemon("close", task).start());
  }

  private Thread daemon(String task, Runnable work) {
    Thread thread = new Thread(work, name + "-" + task);
    thread.setDaemon(true);
    return thread;
  }
}
