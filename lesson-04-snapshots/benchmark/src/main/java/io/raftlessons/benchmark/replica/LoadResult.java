package io.raftlessons.benchmark.replica;

/**
 * The outcome of a {@link Load}.
 *
 * @param submitted number of all commands, including those of the warm-up
 * @param measured number of commands that succeeded during the measured part
 * @param failure a line that says which commands failed, or the empty string if all succeeded
 */
public record LoadResult(long submitted, long measured, String failure) {
  /** Reads a line that {@link #toLine} has written. */
  public static LoadResult parse(String line) {
    String[] words = line.split(" ", 3);
    return new LoadResult(Long.parseLong(words[0]), Long.parseLong(words[1]), words[2]);
  }

  String toLine() {
    return submitted + " " + measured + " " + failure.replaceAll("\\R", " ");
  }
}
