package io.raftlessons.replication;

import io.raftlessons.runtime.RepairAdvice;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The stores of a server, and what they contained at its start.
 *
 * @param log the content of {@code logStore}. Later it can be ahead of the store
 */
public record Stored(StableStore stable, LogStore logStore, HardState hardState, RaftLog log) {
  /**
   * Reads the stores. Call this on the I/O loop, or before anything runs there.
   *
   * @param maxCachedBytes see {@link RaftLog#load(LogStore, long)}
   * @param each gets every entry of the log, in order
   * @throws IOException if a store cannot be read, or the two stores contradict each other
   */
  public static Stored load(
      StableStore stable, LogStore logStore, long maxCachedBytes, Consumer<Entry> each)
      throws IOException {
    return load(stable, logStore, LogStart.BEGINNING, maxCachedBytes, each);
  }

  /**
   * Reads the stores of a server that has a snapshot.
   *
   * @param snapshot see {@link RaftLog#load(LogStore, long, LogStart, Consumer)}
   */
  public static Stored load(
      StableStore stable,
      LogStore logStore,
      LogStart snapshot,
      long maxCachedBytes,
      Consumer<Entry> each)
      throws IOException {
    return checked(
        stable, logStore, stable.load(), RaftLog.load(logStore, maxCachedBytes, snapshot, each));
  }

  /**
   * Reads the stores like {@link #load(StableStore, LogStore, LogStart, long, Consumer)}, but
   * leaves the commands unread that the log store can {@linkplain LogStore#commandRunAt describe}.
   *
   * @param each gets at least those entries of the log that are not commands, in order
   */
  public static Stored skim(
      StableStore stable,
      LogStore logStore,
      LogStart snapshot,
      long maxCachedBytes,
      Consumer<Entry> each)
      throws IOException {
    return checked(
        stable,
        logStore,
        stable.load(),
        RaftLog.load(logStore, maxCachedBytes, snapshot, each, true));
  }

  private static Stored checked(
      StableStore stable, LogStore logStore, HardState hardState, RaftLog log) throws IOException {
    if (log.lastTerm() > hardState.getCurrentTerm()) {
      throw new IOException(
          "the log has an entry of term "
              + log.lastTerm()
              + " but the hard state says term "
              + hardState.getCurrentTerm()
              + ": one of the two was replaced by an older copy. "
              + RepairAdvice.TEXT);
    }
    return new Stored(stable, logStore, hardState, log);
  }
}
