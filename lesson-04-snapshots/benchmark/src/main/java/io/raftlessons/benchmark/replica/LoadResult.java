package io.raftlessons.benchmark.replica;

/**
 * The outcome of a {@link Load}.
 *
 * @param submitted number of all commands, including those of the warm-up
 * @param measured number of commands that succeeded during the measured part
 * @param latency latency of the measured commands
 * @param failure a line that says which commands failed, or the empty string if all succeeded
 */
public record LoadResult(long submitted, long measured, Latency latency, String failure) {
  /** Reads a line that {@link #toLine} has written. */
  public static LoadResult parse(String line) {
    String[] words = line.split(" ", 5);
    return new LoadResult(
        Long.parseLong(words[0]),
        Long.parseLong(words[1]),
        new Latency(Double.parseDouble(words[2]), Double.parseDouble(words[3])),
        words[4]);
  }

  String toLine() {
    return submitted
        + " "
        + measured
        + " "
        + latency.medianMillis()
        + " "
        + latency.p99Millis()
        + " "
        + failure.replaceAll("\\R", " ");
  }
}
