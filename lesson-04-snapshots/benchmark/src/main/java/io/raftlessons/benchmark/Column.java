package io.raftlessons.benchmark;

import java.util.Comparator;

/**
 * A column of the table: the conditions of one measurement.
 *
 * @param payload size of each command in bytes
 * @param inFlight number of commands in flight
 * @param firstSeconds duration of the measurement if it begins right after the start, otherwise 0
 */
record Column(int payload, int inFlight, int firstSeconds) implements Comparable<Column> {
  private static final Comparator<Column> ORDER =
      Comparator.comparingInt(Column::firstSeconds)
          .thenComparingInt(Column::payload)
          .thenComparingInt(Column::inFlight);

  String title() {
    String size = payload % 1024 == 0 ? payload / 1024 + " KiB" : payload + " B";
    return size + " x " + inFlight + (firstSeconds > 0 ? ", first " + firstSeconds + " s" : "");
  }

  @Override
  public int compareTo(Column other) {
    return ORDER.compare(this, other);
  }
}
