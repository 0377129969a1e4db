package io.raftlessons.cluster.archive;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.state.WriteListener;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Remembers when the writes of this node were made, and finds the oldest one that the archive
 * lacks. Archived writes are remembered too, because the archive may lose them. Thread-safe.
 */
final class Backlog implements WriteListener {
  /** The most spans of one log. Beyond this number, neighbours are merged. */
  static final int MAX_SPANS = 64;

  /** Writes within this time share a span. */
  private static final long SPAN_MILLIS = 1_000;

  /**
   * Consecutive writes in one log, from the position {@code first} to {@code last}.
   *
   * @param skipped whether the records came in a snapshot. All of them then count as writes, and
   *     the times are lower bounds
   */
  record Span(long first, long firstMillis, long last, long lastMillis, boolean skipped) {
    Span extendTo(long position, long millis) {
      return new Span(first, firstMillis, position, Math.max(lastMillis, millis), skipped);
    }
  }

  /** A copy of a {@link History}. */
  record SavedHistory(long next, long latestMillis, List<Span> spans) {}

  /** The state that survives a restart. */
  record Saved(
      String destination, Coverage archived, long archivedMillis, List<SavedHistory> histories) {}

  /** The writes in one log. */
  private static final class History {
    /** The position after the last known record. */
    long next = 1;

    /** The highest log time of a known record; 0 if there is none. */
    long latestMillis;

    /** Oldest first. */
    final List<Span> spans = new ArrayList<>();
  }

  /** By the number of the place. */
  private final List<History> histories = new ArrayList<>();

  /** The coverage of the archive's newest intact snapshot. */
  private Coverage archived = Coverage.NONE;

  /** The log time of the archive's newest intact snapshot; 0 if there is none. */
  private long archivedMillis;

  private History history(int place) {
    while (histories.size() <= place) {
      histories.add(new History());
    }
    return histories.get(place);
  }

  @Override
  public synchronized void applied(Place place, long position, long millis, boolean isWrite) {
    History history = history(place.number());
    if (position < history.next && millis <= history.latestMillis) {
      return; // The node replays its log after a restart.
    }
    history.next = position + 1;
    history.latestMillis = Math.max(history.latestMillis, millis);
    if (!isWrite) {
      return;
    }
    List<Span> spans = history.spans;
    int last = spans.size() - 1;
    if (last >= 0 && millis - spans.get(last).firstMillis() < SPAN_MILLIS) {
      spans.set(last, spans.get(last).extendTo(position, millis));
    } else {
      add(place.number(), new Span(position, millis, position, millis, false));
    }
  }

  @Override
  public synchronized void restored(long[] next) {
    if (!hasWrites() && LongStream.of(next).sum() == 0) {
      // The state comes from the backup of another cluster. Any snapshot of this one contains it.
      add(Place.GROUP.number(), new Span(0, 0, 0, 0, true));
    }
    for (Place place : Place.partitions(next.length)) {
      History history = history(place.number());
      long end = next[place.partition()];
      if (end > history.next) {
        long millis = history.latestMillis;
        add(place.number(), new Span(history.next, millis, end - 1, millis, true));
        history.next = end;
      }
    }
  }

  @Override
  public synchronized void restoredGroup(long millis) {
    // The index would not do, because it also rises with each snapshot of an idle cluster.
    History history = history(Place.GROUP.number());
    if (millis > history.latestMillis) {
      add(
          Place.GROUP.number(),
          new Span(history.next, history.latestMillis, history.next, millis, true));
      history.latestMillis = millis;
    }
  }

  private void add(int place, Span span) {
    List<Span> spans = history(place).spans;
    spans.add(span);
    if (spans.size() <= MAX_SPANS) {
      return;
    }
    // Merge the neighbours that are closest for their age, but keep the oldest missing write exact.
    int best = 0;
    double smallestError = Double.MAX_VALUE;
    for (int i = 0; i < MAX_SPANS; i++) {
      Span older = spans.get(i);
      Span newer = spans.get(i + 1);
      double age = Math.max(1, span.lastMillis() - newer.lastMillis());
      double error = (newer.lastMillis() - older.firstMillis()) / age;
      if (error < smallestError && lacks(archived, place, older) == lacks(archived, place, newer)) {
        best = i;
        smallestError = error;
      }
    }
    Span merged = spans.remove(best + 1);
    spans.set(best, spans.get(best).extendTo(merged.last(), merged.lastMillis()));
  }

  private static boolean lacks(Coverage coverage, int place, Span span) {
    return !coverage.contains(place, span.last(), span.lastMillis());
  }

  synchronized boolean hasWrites() {
    return histories.stream().anyMatch(history -> !history.spans.isEmpty());
  }

  /** Returns the coverage of a snapshot that this node has just taken. */
  synchronized Coverage coverage(long index, long[] lsns, long logTimeMillis) {
    return new Coverage(
        histories.stream().mapToLong(one -> one.latestMillis).reduce(logTimeMillis, Math::max),
        LongStream.concat(LongStream.of(index + 1), LongStream.of(lsns)).boxed().toList());
  }

  /** Notes the archive's newest intact snapshot, and returns whether it has changed. */
  synchronized boolean archived(Coverage coverage, long logTimeMillis) {
    boolean isNew = !coverage.equals(archived);
    archived = coverage;
    archivedMillis = logTimeMillis;
    return isNew;
  }

  /** Returns whether a snapshot contains all writes that this node knows. */
  synchronized boolean isCoveredBy(Coverage coverage) {
    return missing(coverage).findAny().isEmpty();
  }

  /**
   * Returns the log time of the oldest write that the archive lacks; empty if it lacks none.
   *
   * @param unknownMillis the time to assume for a write of which no time is known
   */
  synchronized OptionalLong oldestMissing(long unknownMillis) {
    return missing(archived).map(millis -> millis == 0 ? unknownMillis : millis).min();
  }

  /** Returns the time of the first missing write of each span. */
  private LongStream missing(Coverage coverage) {
    LongStream.Builder times = LongStream.builder();
    for (int place = 0; place < histories.size(); place++) {
      for (Span span : histories.get(place).spans) {
        if (lacks(coverage, place, span)) {
          boolean isExact =
              !span.skipped() && !coverage.contains(place, span.first(), span.firstMillis());
          times.add(isExact ? span.firstMillis() : Math.max(span.firstMillis(), archivedMillis));
        }
      }
    }
    return times.build();
  }

  synchronized Saved save(String destination) {
    return new Saved(
        destination,
        archived,
        archivedMillis,
        histories.stream()
            .map(one -> new SavedHistory(one.next, one.latestMillis, List.copyOf(one.spans)))
            .toList());
  }

  /** Fills this backlog, which must be empty. The destination may have changed since the save. */
  synchronized void load(Saved saved, String destination) {
    if (saved.destination().equals(destination)) {
      archived(saved.archived(), saved.archivedMillis());
    }
    for (SavedHistory one : saved.histories()) {
      History history = history(histories.size());
      history.next = one.next();
      history.latestMillis = one.latestMillis();
      history.spans.addAll(one.spans());
    }
  }
}
