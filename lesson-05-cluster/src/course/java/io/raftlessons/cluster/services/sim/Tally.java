package io.raftlessons.cluster.services.sim;

import java.util.List;

/**
 * The state that programs keep in an object.
 *
 * @param count the counter, which equals the number of steps unless a call was ended within a step
 * @param added the names of the steps that have added to the counter, in order
 */
record Tally(int count, List<String> added) {
  /** Reads the two values of an object. A missing value is an empty text. */
  static Tally parse(String count, String added) {
    return new Tally(
        count.isEmpty() ? 0 : Integer.parseInt(count),
        added.isEmpty() ? List.of() : List.of(added.split(" ")));
  }

  /** Returns the number of steps that the counter lacks. */
  int uncounted() {
    return added.size() - count;
  }
}
