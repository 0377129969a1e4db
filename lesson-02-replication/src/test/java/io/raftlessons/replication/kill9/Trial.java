package io.raftlessons.replication.kill9;

import io.raftlessons.runtime.ChildJvm;
import io.raftlessons.runtime.GarbageCollector;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The result for one process that was killed while it was writing.
 *
 * @param acknowledged the last record that the process reported as durable
 * @param problem what is wrong with the store; "" if nothing is
 */
record Trial(long acknowledged, String problem) {
  /** How many records are appended after the kill. */
  private static final int AFTERWARDS = 10;

  /** The exit code of a process that was ended by signal 9. */
  private static final int KILLED = 128 + 9;

  boolean whole() {
    return problem.isEmpty();
  }

  /**
   * Starts a process, kills it and checks its store.
   *
   * @param directory an empty directory
   * @param perAppend how many records are written and synced together
   * @param record the record whose acknowledgement starts the timer
   * @param nanos the time from that acknowledgement to the kill
   */
  static Trial run(Kill9Store store, Path directory, int perAppend, long record, long nanos)
      throws IOException, InterruptedException {
    Process child =
        new ChildJvm("-Xms0", "-Xmx256m", GarbageCollector.option())
            .running(
                Kill9Child.class, store.label(), directory.toString(), Integer.toString(perAppend))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    long acknowledged;
    try (BufferedReader lines = child.inputReader()) {
      do {
        acknowledged = nextAcknowledged(lines);
      } while (acknowledged > 0 && acknowledged < record);
      // Kill the process from a timer thread, at a random point of its work. Use the handle,
      // because the Process would also close the stream, and acknowledgements printed before the
      // kill would be lost.
      CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS)
          .execute(child.toHandle()::destroyForcibly);
      // Read to the end, because every acknowledgement printed before the kill counts.
      for (long next = acknowledged; next > 0; next = nextAcknowledged(lines)) {
        acknowledged = next;
      }
    } finally {
      child.destroyForcibly().waitFor();
    }
    if (child.exitValue() != KILLED) {
      throw new IOException(
          store.label() + " ended before it was killed, with exit code " + child.exitValue());
    }
    return new Trial(acknowledged, problem(store, directory, acknowledged));
  }

  /** Returns the next acknowledged record; 0 at the end of the output. */
  private static long nextAcknowledged(BufferedReader lines) throws IOException {
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      // The kill may have cut off the last line, so each complete line ends with a semicolon.
      if (line.matches(Kill9Child.ACKNOWLEDGED + "\\d+;")) {
        return Long.parseLong(line.substring(Kill9Child.ACKNOWLEDGED.length(), line.length() - 1));
      }
    }
    return 0;
  }

  private static String problem(Kill9Store store, Path directory, long acknowledged) {
    String doing = "cannot be opened";
    try {
      long last;
      try (Subject subject = store.open(directory)) {
        doing = "cannot be read";
        last = subject.check();
        if (last < acknowledged) {
          return "lost records that were acknowledged";
        }
        doing = "accepts no further records";
        subject.append(last + 1, AFTERWARDS);
        last += AFTERWARDS;
      }
      doing = "cannot be opened a second time";
      try (Subject subject = store.open(directory)) {
        doing = "cannot be read a second time";
        return subject.check() == last ? "" : "lost records that were appended afterwards";
      }
    } catch (IOException | RuntimeException e) {
      return doing + ": " + String.valueOf(e.getMessage()).replace(directory + "/", "");
    }
  }
}
