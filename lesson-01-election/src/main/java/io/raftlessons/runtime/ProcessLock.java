package io.raftlessons.runtime;

import static java.util.Objects.requireNonNull;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exclusive lock on a file, which ends with its process at the latest. Thread-safe.
 *
 * <p>A lock of the operating system is not enough. POSIX drops it when the process closes any
 * descriptor of the file, for example because the program copies its data directory. So the file
 * also names its {@link LockOwner}, and the owner renews the lock every {@value #RENEWAL_MILLIS}
 * ms. The renewal keeps out the processes that cannot see the owner: those of another user, or in
 * another container.
 *
 * <p>Java does not lock a byte twice. So the file has two regions, its first byte and all others. A
 * process needs both to become the owner. The owner then holds one, and renews the lock by taking
 * the other one before it releases the first.
 */
final class ProcessLock implements Closeable {
  private static final long RENEWAL_MILLIS = 50;

  /** A single renewal may fail because another process is just trying to take the lock. */
  private static final int FAILED_RENEWALS_TO_REPORT = 40;

  private static final Logger LOG = LoggerFactory.getLogger(ProcessLock.class);
  private static final ScheduledThreadPoolExecutor RENEWALS = renewalThread();

  /** The renewal of each file that this process has locked. Guarded by the class. */
  private static final Map<Path, ScheduledFuture<?>> LOCKED = new TreeMap<>();

  private final Path file;
  private final FileChannel channel;

  /** The region that was locked last. */
  private FileLock held;

  /** The number of renewals that have failed in a row. */
  private int failedRenewals;

  private boolean closed;

  private ProcessLock(Path file, FileChannel channel, FileLock held) {
    this.file = file;
    this.channel = channel;
    this.held = held;
  }

  /**
   * Locks a file, and creates it if it is missing.
   *
   * @throws IOException if this process or another one holds the lock; the message says which
   */
  static synchronized Closeable take(Path path) throws IOException {
    // Only the root directory has no parent.
    Path directory = requireNonNull(path.toAbsolutePath().getParent()).toRealPath();
    Path file = directory.resolve(path.getFileName());
    // Do not open a file that this process has locked: closing it would drop the lock.
    if (LOCKED.containsKey(file)) {
      throw new IOException(
          "directory "
              + directory
              + " is in use by this process, which has locked "
              + file
              + ". Close the store that uses it first");
    }
    FileChannel channel = PrivateFiles.open(file);
    try {
      ProcessLock lock = new ProcessLock(file, channel, becomeOwner(file, channel));
      LOCKED.put(
          file,
          RENEWALS.scheduleWithFixedDelay(
              lock::renew, RENEWAL_MILLIS, RENEWAL_MILLIS, TimeUnit.MILLISECONDS));
      return lock;
    } catch (IOException | RuntimeException e) {
      try (channel) {
        throw e;
      }
    }
  }

  /** Returns the lock on the first region, after it has checked that the file has no owner. */
  private static FileLock becomeOwner(Path file, FileChannel channel) throws IOException {
    FileLock first = tryLock(channel, true);
    FileLock second = first == null ? null : tryLock(channel, false);
    if (first == null || second == null) {
      throw inUse(file, "'lsof' shows it, or the Resource Monitor of Windows");
    }
    OptionalLong owner = LockOwner.find(file, channel);
    if (owner.isPresent()) {
      throw inUse(file, "process " + owner.getAsLong());
    }
    try {
      LockOwner.record(file, channel);
    } catch (IOException e) {
      // A server must be able to start on a full disk. The renewals still protect its files.
      LOG.warn("cannot write the id of this process to {}: {}", file, e.toString());
    }
    second.release();
    return first;
  }

  private static IOException inUse(Path file, String owner) {
    return new IOException(
        "directory "
            + file.getParent()
            + " is in use by another process, which has locked "
            + file
            + " ("
            + owner
            + "). Wait until it has ended, or use another directory");
  }

  private static @Nullable FileLock tryLock(FileChannel channel, boolean firstRegion)
      throws IOException {
    try {
      return firstRegion
          ? channel.tryLock(0, 1, false)
          : channel.tryLock(1, Long.MAX_VALUE - 1, false);
    } catch (OverlappingFileLockException e) {
      // A copy of this class that another class loader has loaded holds the lock.
      return null;
    }
  }

  private synchronized void renew() {
    if (closed) {
      return;
    }
    try {
      FileLock next = tryLock(channel, held.position() != 0);
      if (next == null) {
        renewalFailed("another process has locked it. Stop that process");
        return;
      }
      FileLock previous = held;
      held = next;
      previous.release();
      failedRenewals = 0;
    } catch (IOException e) {
      renewalFailed(e.toString());
    }
  }

  private void renewalFailed(String reason) {
    if (++failedRenewals == FAILED_RENEWALS_TO_REPORT) {
      LOG.error("cannot renew the lock on {}: {}", file, reason);
    }
  }

  /** Releases the lock. Does nothing if the lock is released. */
  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    synchronized (ProcessLock.class) {
      requireNonNull(LOCKED.remove(file)).cancel(false);
      try (channel) {
        LockOwner.erase(channel);
      }
    }
  }

  /** Returns an executor whose thread runs only while a file is locked. */
  private static ScheduledThreadPoolExecutor renewalThread() {
    ScheduledThreadPoolExecutor executor =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "file-lock-renewal");
              thread.setDaemon(true);
              return thread;
            });
    executor.setRemoveOnCancelPolicy(true);
    executor.setKeepAliveTime(RENEWAL_MILLIS, TimeUnit.MILLISECONDS);
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }
}
