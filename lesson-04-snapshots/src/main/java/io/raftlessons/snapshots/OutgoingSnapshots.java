package io.raftlessons.snapshots;

import io.raftlessons.snapshots.Snapshots.Sending;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The snapshots that this leader is sending, by the id of the follower. */
final class OutgoingSnapshots {
  private final TreeMap<String, Outgoing> byFollower = new TreeMap<>();

  /** Returns the snapshot that is being sent to the follower; null if there is none. */
  @Nullable Outgoing get(String follower) {
    return byFollower.get(follower);
  }

  void put(String follower, Outgoing sending) {
    byFollower.put(follower, sending);
  }

  void remove(String follower) {
    byFollower.remove(follower);
  }

  void clear() {
    byFollower.clear();
  }

  void removeIf(Predicate<String> follower) {
    byFollower.keySet().removeIf(follower);
  }

  void forEach(BiConsumer<String, Outgoing> action) {
    byFollower.forEach(action);
  }

  /**
   * Returns when the leader has to do something next; {@code Long.MAX_VALUE} for never.
   *
   * @param mayLoadAt the earliest time at which a chunk may be read
   */
  long wakeAt(long mayLoadAt) {
    long earliest = Long.MAX_VALUE;
    for (Outgoing sending : byFollower.values()) {
      earliest = Math.min(earliest, sending.wakeAt(mayLoadAt));
    }
    return earliest;
  }

  /** Implements {@link Snapshots#sending}. */
  SortedMap<String, Sending> sending() {
    if (byFollower.isEmpty()) {
      return Collections.emptySortedMap(); // this method is called after every step
    }
    TreeMap<String, Sending> sending = new TreeMap<>();
    byFollower.forEach(
        (follower, out) -> {
          if (!out.isPaused()) {
            sending.put(follower, new Sending(out.meta(), out.confirmed()));
          }
        });
    return sending;
  }

  /** Implements {@link Snapshots#refusals}. */
  SortedMap<String, Integer> refusals() {
    if (byFollower.isEmpty()) {
      return Collections.emptySortedMap(); // this method is called after every step
    }
    TreeMap<String, Integer> refusals = new TreeMap<>();
    byFollower.forEach(
        (follower, out) -> {
          if (out.isPaused()) {
            refusals.put(follower, out.failures());
          }
        });
    return refusals;
  }

  /** Appends the index and the progress of each snapshot that is being sent. */
  void describe(StringBuilder text) {
    sending()
        .forEach(
            (follower, sending) ->
                text.append(" sending ")
                    .append(follower)
                    .append('=')
                    .append(sending.meta().getIndex())
                    .append('@')
                    .append(sending.offset()));
  }
}
