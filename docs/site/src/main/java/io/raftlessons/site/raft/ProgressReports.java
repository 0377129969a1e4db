package io.raftlessons.site.raft;

import io.raftlessons.site.worker.Page;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the calls to the student's code, and reports progress while they return. A report between
 * walks would not do, because the watchdog would stop a long walk or the shortening of a story.
 */
final class ProgressReports implements Consumer<Runnable> {
  private static final long NANOS_BETWEEN_REPORTS = 200_000_000;
  private static final int CALLS_BETWEEN_CLOCK_READS = 10;

  private final Supplier<Map<String, Object>> progress;
  private long reportedAt = System.nanoTime();
  private int calls;

  ProgressReports(Supplier<Map<String, Object>> progress) {
    this.progress = progress;
  }

  @Override
  public void accept(Runnable call) {
    call.run();
    if (++calls % CALLS_BETWEEN_CLOCK_READS == 0
        && System.nanoTime() - reportedAt > NANOS_BETWEEN_REPORTS) {
      reportedAt = System.nanoTime();
      Page.progress(progress.get());
    }
  }
}
