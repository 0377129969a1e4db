package io.raftlessons.emptypage.cost;

/**
 * A measured cost.
 *
 * @param hundredths the value times 100
 * @param isLowerBound whether the workload was stopped before its end
 */
public record Figure(long hundredths, boolean isLowerBound) {
  /** Returns the quotient of two counts, with two decimals below 10 and otherwise with one. */
  static Figure of(long total, int count, boolean isLowerBound) {
    long hundredths = 100 * total / count;
    return new Figure(hundredths < 1_000 ? hundredths : hundredths / 10 * 10, isLowerBound);
  }

  /** Returns a text such as "2", "0.48" or "more than 300". */
  @Override
  public String toString() {
    String decimals = "." + hundredths / 10 % 10 + (hundredths % 10 == 0 ? "" : hundredths % 10);
    return (isLowerBound ? "more than " : "")
        + hundredths / 100
        + (hundredths % 100 == 0 ? "" : decimals);
  }
}
