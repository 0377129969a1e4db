package io.raftlessons.cluster.s3;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The rule that decides which snapshots stay in the bucket. It is a pure function of their times.
 *
 * <p>The history has the last snapshot of several recent periods of each length. Only periods that
 * have a snapshot count. So neither a quiet month nor a clock that jumps by a year empties the
 * history: each uses up one period.
 *
 * @param newest how many of the newest snapshots stay, at least 1. Nodes keep their logs for these
 * @param hasHistory whether some older snapshots stay, too
 */
record Retention(int newest, boolean hasHistory) {
  static final Retention DEFAULT = new Retention(2, true);

  static final String NEWEST = "newest";
  static final String MANUAL = "manual";

  /** The number of snapshots in a full history: those of all tiers, and the manual ones. */
  private static final int HISTORY_SIZE = 13;

  private static final int MAX_MANUAL = 3;
  private static final Duration WEEK = Duration.ofDays(7);

  /** Keeps the last snapshot of {@code count} periods before the present one. */
  private record Tier(String reason, Duration period, int count) {}

  private static final Tier WEEKLY = new Tier("weekly", WEEK, 3);
  private static final List<Tier> TIERS =
      List.of(
          WEEKLY,
          new Tier("daily", Duration.ofDays(1), 3),
          new Tier("hourly", Duration.ofHours(1), 2),
          new Tier("ten-minute", Duration.ofMinutes(10), 2));

  /**
   * @param millis the log time of the snapshot, which the wrong clock of one node does not affect
   * @param isManual whether an operator has asked for the snapshot
   */
  record Candidate(String id, long millis, boolean isManual) {}

  /**
   * Returns the ids of the snapshots that stay, each with the reason as a word for operators.
   *
   * @param snapshots ordered by their indexes, newest first; not empty
   */
  Map<String, String> select(List<Candidate> snapshots) {
    Map<String, String> kept = new TreeMap<>();
    snapshots.stream().limit(newest).forEach(one -> kept.put(one.id(), NEWEST));
    if (!hasHistory) {
      return kept;
    }
    recentManual(snapshots).forEach(one -> kept.put(one.id(), MANUAL));
    for (Tier tier : TIERS) {
      endsOfPeriods(snapshots, tier).forEach(one -> kept.putIfAbsent(one.id(), tier.reason()));
    }
    // In a young history, a mistake may be older than the end of the first period.
    if (endsOfPeriods(snapshots, WEEKLY).size() < WEEKLY.count()) {
      kept.putIfAbsent(snapshots.get(snapshots.size() - 1).id(), "first");
    }
    for (Candidate one : snapshots) {
      if (kept.size() < newest + HISTORY_SIZE) {
        kept.putIfAbsent(one.id(), "recent");
      }
    }
    return kept;
  }

  private static List<Candidate> endsOfPeriods(List<Candidate> snapshots, Tier tier) {
    Map<Long, Candidate> lastByPeriod = new LinkedHashMap<>();
    for (Candidate one : snapshots) {
      lastByPeriod.putIfAbsent(one.millis() / tier.period().toMillis(), one);
    }
    return lastByPeriod.values().stream().skip(1).limit(tier.count()).toList();
  }

  /** Returns the last manual snapshots, unless they are certainly older than a week. */
  private static List<Candidate> recentManual(List<Candidate> snapshots) {
    List<Candidate> manual = new ArrayList<>();
    long age = 0;
    long longestGap = 0;
    long newerMillis = snapshots.get(0).millis();
    for (Candidate one : snapshots) {
      long gap = Math.max(0, newerMillis - one.millis());
      newerMillis = one.millis();
      age += gap;
      longestGap = Math.max(longestGap, gap);
      // The longest gap does not count, because it may be a jump of the clock.
      if (one.isManual() && age - longestGap <= WEEK.toMillis() && manual.size() < MAX_MANUAL) {
        manual.add(one);
      }
    }
    return manual;
  }
}
