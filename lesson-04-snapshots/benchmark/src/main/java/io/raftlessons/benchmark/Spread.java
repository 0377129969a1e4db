package io.raftlessons.benchmark;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;

/** The median and the range of some values. */
record Spread(double median, double min, double max) {
  /** Significant digits of a figure. Rounds differ too much for a third digit to hold. */
  private static final int DIGITS = 2;

  /** Returns the spread of at least one value. */
  static Spread of(List<Double> values) {
    double[] sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    return new Spread(median, sorted[0], sorted[sorted.length - 1]);
  }

  /** Returns the median, followed by the range in parentheses unless all values are equal. */
  String text() {
    return rounded(median) + (min == max ? "" : " (" + rounded(min) + "-" + rounded(max) + ")");
  }

  private static String rounded(double value) {
    if (value == 0) {
      return "0";
    }
    BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(DIGITS));
    int decimals = Math.max(0, DIGITS - rounded.precision() + rounded.scale());
    return String.format(Locale.ROOT, "%,." + decimals + "f", rounded);
  }
}
