package io.raftlessons.site.lesson.substitutes.io.raftlessons.course;

import io.raftlessons.site.lesson.GradeProgress;
import io.raftlessons.site.lesson.StudentServers;
import java.util.function.IntConsumer;

/** Runs the simulations sequentially, and counts them for the progress bar. */
public final class ParallelRuns {
  private ParallelRuns() {}

  public static void run(int count, IntConsumer run) {
    GradeProgress.runsPlanned(count);
    for (int number = 0; number < count; number++) {
      run.accept(number);
      StudentServers.requireNotStopped();
      GradeProgress.runEnds();
    }
  }
}
