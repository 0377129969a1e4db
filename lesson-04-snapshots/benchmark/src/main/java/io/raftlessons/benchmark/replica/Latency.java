package io.raftlessons.benchmark.replica;

import org.HdrHistogram.Histogram;

/**
 * The time from the submission of a command to its result. Both values are NaN if no command
 * completed.
 *
 * @param medianMillis the median, in milliseconds
 * @param p99Millis the 99th percentile, in milliseconds
 */
public record Latency(double medianMillis, double p99Millis) {
  static Latency of(Histogram nanos) {
    return nanos.getTotalCount() == 0
        ? new Latency(Double.NaN, Double.NaN)
        : new Latency(nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6);
  }
}
