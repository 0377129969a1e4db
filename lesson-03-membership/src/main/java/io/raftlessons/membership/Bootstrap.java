package io.raftlessons.membership;

import io.raftlessons.core.LogView;
import io.raftlessons.replication.LogReads;
import io.raftlessons.replication.LogStart;
import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.PreVote;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Changes the stores of a server that is not running. It writes the first configuration, or a new
 * one for a group that has lost its quorum, and the data that every start needs. The methods may
 * block.
 */
final class Bootstrap {
  /** The term of the first configuration. The term of every leader is higher. */
  static final long TERM = 1;

  static final long FIRST_INDEX = 1;

  /**
   * The distance between the terms of recoveries. A group never enters this many terms between two
   * of them.
   */
  private static final long TERM_RANGE = 1L << 32;

  private static final int CONFIGURATION_BITS = 16;

  private Bootstrap() {}

  /**
   * Writes the first configuration. It is a single record, the first entry of the log, which also
   * contains the term. So after a crash it is either complete or missing. (HashiCorp's
   * implementation writes the term first. If it crashes after that, the server can never be
   * bootstrapped.)
   */
  static void bootstrap(StableStore stable, LogStore log, Configuration configuration)
      throws IOException {
    requireValid(configuration);
    HardState state = stable.load();
    if (hasExistingState(state, log)) {
      throw new IllegalStateException(
          "this server already has a state: bootstrap only servers that have never run, and use the"
              + " same configuration for all servers of a group");
    }
    // An import (lesson 4) first saves a group id without a lower half.
    if (state.getGroup() != 0 && (int) state.getGroup() == 0) {
      throw new IllegalStateException(
          "the import of a backup has not finished: repeat the import, or bootstrap new stores");
    }
    log.write(
        FIRST_INDEX, List.of(entry(FIRST_INDEX, TERM, Configurations.fromTheStart(configuration))));
    log.sync();
  }

  /** Returns whether the server has ever been part of a group. */
  static boolean hasExistingState(StableStore stable, LogStore log) throws IOException {
    return hasExistingState(stable.load(), log);
  }

  private static boolean hasExistingState(HardState state, LogStore log) throws IOException {
    return log.lastIndex() > 0 || state.getCurrentTerm() > TERM || !state.getVotedFor().isEmpty();
  }

  /**
   * Appends a configuration to the log, with a term that no lost server can have reached.
   *
   * <p>Several servers may be recovered with the same configuration. Then the server with the most
   * complete log (§5.4.1) must become leader. Also, two servers must never have different entries
   * with the same index and term. So the term depends only on the last term of the log and on the
   * configuration:
   *
   * <ul>
   *   <li>Equal logs get equal entries.
   *   <li>A log that ends with a later term gets an entry of a later term. If the last terms are
   *       equal, the longer log stays the longer one.
   *   <li>Different configurations get terms from different ranges, and so do their later leaders,
   *       because they are different groups.
   * </ul>
   *
   * <p>The recovery may commit entries that were not committed before. Entries that only the lost
   * servers had are lost. A disk that a leader has refused may be used again, because no remaining
   * server relies on its votes and acknowledgements.
   */
  static void recover(StableStore stable, LogStore log, Configuration configuration)
      throws IOException {
    recover(stable, log, LogStart.BEGINNING, configuration);
  }

  /**
   * Does the same as {@link #recover(StableStore, LogStore, Configuration)}, for a server with a
   * snapshot.
   *
   * @param covered the last entry of the newest snapshot
   */
  static void recover(
      StableStore stable, LogStore log, LogStart covered, Configuration configuration)
      throws IOException {
    requireValid(configuration);
    if (covered.index() == 0 && !hasExistingState(stable, log)) {
      throw new IllegalStateException(
          "this server has no state: there is nothing to recover. Recover a server that has the"
              + " data of the group");
    }
    HardState state = stable.load();
    long last = log.lastIndex() == 0 ? covered.index() : log.lastIndex();
    long replacedTerm = 0;
    if (endsWithUnusedRecovery(state, log, covered)) {
      replacedTerm = entryAt(last, log, covered).term();
      last--;
    }
    Configuration first = Configurations.withoutHistory(configuration);
    LogStart before = entryAt(last, log, covered);
    long term = before.term() + (2L * hash(first) + 1) * TERM_RANGE;
    // Other servers may use the replaced configuration. If this one differs, they are left out.
    long distance = term == replacedTerm ? 0 : 2 * TERM_RANGE;
    long currentTerm = Math.max(state.getCurrentTerm() + distance, term + TERM_RANGE);
    stable.save(
        state.toBuilder()
            .setCurrentTerm(currentTerm)
            .setRecoveredTerm(currentTerm)
            .setRecoveredIndex(last + 1)
            .setRecoveredMembers(RepeatedRecovery.checksum(first))
            .setRecoveredLife(state.getLife())
            .clearVotedFor()
            .clearRefused()
            .clearJoined()
            .clearGroup()
            .build());
    // The next leader takes log time from the last entry. Without it, log time could go back.
    Entry recovered = entry(last + 1, term, first).toBuilder().setTime(before.timeMillis()).build();
    log.write(last + 1, List.of(recovered));
    log.sync();
  }

  /**
   * Returns whether the last entry comes from a recovery after which no server has started an
   * election. Such an entry is replaced. Otherwise a server that was recovered twice would seem to
   * have a more complete log than one that was recovered once.
   *
   * <p>Another server may have been recovered into an earlier term and then have become leader in
   * this term. Entries that it has appended are of this term, and they are not replaced.
   */
  private static boolean endsWithUnusedRecovery(HardState state, LogStore log, LogStart covered)
      throws IOException {
    long last = log.lastIndex();
    boolean entryBeforeIsKnown = last > log.firstIndex() || last == covered.index() + 1;
    // Survivors that wait for each other learn each other's terms, but no group id.
    boolean hasMetNoLeader =
        state.getRecoveredTerm() == state.getCurrentTerm() || state.getGroup() == 0;
    return last != 0
        && last == state.getRecoveredIndex()
        && hasMetNoLeader
        && state.getVotedFor().isEmpty()
        && LogReads.entry(log, last).getTerm() < state.getRecoveredTerm()
        && entryBeforeIsKnown;
  }

  /**
   * Returns a number that is higher after each recovery of a group. All servers of a recovered
   * group enter terms with the same number, and the servers that were left out never do by
   * themselves.
   */
  static long recoveries(long term) {
    return (term + TERM_RANGE) / (2 * TERM_RANGE);
  }

  /**
   * Returns whether a log lacks the recovery with which a candidate's log ends, and is more
   * complete than that log was before the recovery (§5.4.1).
   */
  static boolean isAheadOfRecovered(LogView log, PreVote candidate) {
    if (recoveries(log.lastTerm()) >= recoveries(candidate.getLastLogTerm())) {
      return false;
    }
    // A recovery appends one entry, and raises the last term by a multiple of the range.
    long term = log.lastTerm() % TERM_RANGE;
    long formerTerm = candidate.getLastLogTerm() % TERM_RANGE;
    long formerIndex = candidate.getLastLogIndex() - 1;
    return term > formerTerm || (term == formerTerm && log.lastIndex() > formerIndex);
  }

  private static LogStart entryAt(long index, LogStore log, LogStart covered) throws IOException {
    if (index == covered.index()) {
      return covered;
    }
    Entry entry = LogReads.entry(log, index);
    return new LogStart(index, entry.getTerm(), entry.getTime());
  }

  private static int hash(Configuration configuration) {
    return (int) Configurations.checksum(configuration) & ((1 << CONFIGURATION_BITS) - 1);
  }

  /**
   * Prepares the disk for another start of the server. A new disk gets an id. A server that was
   * only bootstrapped enters the term of its first entry.
   *
   * @return the new content of the stable store
   * @throws IOException also if a leader has refused this disk earlier
   */
  static HardState beginLife(StableStore stable, LogStore log, RandomGenerator random)
      throws IOException {
    return beginLife(stable, log, random, HardState.getDefaultInstance());
  }

  /** Works like the other {@code beginLife}, and saves the fields that {@code owner} sets too. */
  static HardState beginLife(
      StableStore stable, LogStore log, RandomGenerator random, HardState owner)
      throws IOException {
    HardState state = stable.load();
    if (!state.getRefused().isEmpty()) {
      throw new IOException(RefusalAdvice.updated(state.getRefused()));
    }
    HardState.Builder next =
        state.toBuilder().mergeFrom(owner).setLife(StartId.next(state.getLife(), random));
    while (next.getStorage() == 0) {
      next.setStorage(random.nextLong());
    }
    if (state.getCurrentTerm() == 0 && log.lastIndex() == FIRST_INDEX) {
      Entry first = LogReads.entry(log, FIRST_INDEX);
      if (first.getType() == Entry.Type.CONFIGURATION && first.getTerm() == TERM) {
        next.setCurrentTerm(TERM);
      }
    }
    HardState life = next.build();
    stable.save(life);
    return life;
  }

  private static void requireValid(Configuration configuration) {
    Configurations.problem(configuration)
        .ifPresent(
            problem -> {
              throw new IllegalArgumentException(problem);
            });
  }

  private static Entry entry(long index, long term, Configuration configuration) {
    return Entry.newBuilder()
        .setIndex(index)
        .setTerm(term)
        .setType(Entry.Type.CONFIGURATION)
        .setData(configuration.toByteString())
        .build();
  }
}
