package io.raftlessons.core;

import io.raftlessons.runtime.Internal;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long the sync in flight takes, logs a sync that hangs, and decides when a leader
 * must give up because of its disk. The loop of the disk records the end of the sync itself, so
 * that a busy owner is not mistaken for a slow disk.
 *
 * <p>Methods run on the loop of the owner unless they say otherwise. Times are in nanoseconds.
 *
 * @hidden
 */
@Internal
public final class SyncWatch {
  /** The duration from which a sync is reported to the operator as hung. */
  public static final Duration REPORTED_AFTER = Duration.ofSeconds(3);

  /**
   * A leader whose clients wait for its disk gives up if a sync takes this number of election
   * timeouts. A busy disk often stalls for one timeout, and a new leader fails all open commands.
   */
  private static final int STALLED_TIMEOUTS = 2;

  /** Any leader gives up if a sync takes this number of election timeouts. */
  private static final int HUNG_TIMEOUTS = 20;

  private static final long MILLISECOND = 1_000_000;
  private static final Logger LOG = LoggerFactory.getLogger(SyncWatch.class);

  private final String server;
  private final String store;

  /** The minimum election timeout. */
  private final long timeout;

  /** When the latest sync began. */
  private volatile long startedAt;

  /** When the last sync ended. Written before {@link #ended} is set, and valid only then. */
  private volatile long endedAt;

  private volatile boolean ended = true;

  /** Whether the latest sync was logged as hung, and its end was not logged yet. */
  private boolean reported;

  /**
   * @param server the id of this server, for the log
   * @param store what the syncs write, for the log
   * @param timeout the minimum election timeout
   */
  public SyncWatch(String server, String store, long timeout) {
    this.server = server;
    this.store = store;
    this.timeout = timeout;
  }

  /** Notes that the owner hands a sync to the loop of the disk. */
  public void started(long now) {
    report(now);
    startedAt = now;
    ended = false;
  }

  /** Notes that the sync has ended. Called on the loop of the disk. */
  public void ended(long now) {
    endedAt = now;
    ended = true;
  }

  /**
   * Returns how long the sync in flight has taken so far; 0 if there is none. May be called on any
   * thread.
   */
  public long pendingNanos(long now) {
    // In the simulator, a sync may end at a time that the owner has not reached yet.
    boolean isOver = ended && now - endedAt >= 0;
    return isOver ? 0 : Math.max(0, now - startedAt);
  }

  /** Logs once that the sync in flight hangs, and later that it has ended. Call this regularly. */
  public void report(long now) {
    long pending = pendingNanos(now);
    if (!reported && pending >= REPORTED_AFTER.toNanos()) {
      reported = true;
      LOG.warn(
          "the disk of {} hangs: a sync of {} has not ended after {} ms. Check the disk",
          server,
          store,
          pending / MILLISECOND);
    } else if (reported && pending == 0) {
      reported = false;
      LOG.info(
          "the disk of {} works again: a sync of {} took {} ms",
          server,
          store,
          (endedAt - startedAt) / MILLISECOND);
    }
  }

  /**
   * Returns whether a leader must let another server lead.
   *
   * @param holdsUpClients returns whether clients wait only for this server's disk
   */
  public boolean mustResign(long now, BooleanSupplier holdsUpClients) {
    return hangs(now)
        || (pendingNanos(now) >= STALLED_TIMEOUTS * timeout && holdsUpClients.getAsBoolean());
  }

  /**
   * Logs that this server gives up a leadership because of its disk.
   *
   * @param led what this server leads
   */
  public void resigns(long now, String led) {
    LOG.warn(
        "{} gives up leading {}, because a sync of {} has not ended after {} ms. Check its disk",
        server,
        led,
        store,
        pendingNanos(now) / MILLISECOND);
  }

  /** Returns whether the sync in flight has already taken an election timeout. */
  boolean isLate(long now) {
    return pendingNanos(now) >= timeout;
  }

  /** Returns whether the sync in flight has taken so long that it may never end. */
  boolean hangs(long now) {
    return pendingNanos(now) >= HUNG_TIMEOUTS * timeout;
  }
}
