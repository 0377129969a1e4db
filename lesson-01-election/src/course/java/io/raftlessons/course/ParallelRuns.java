package io.raftlessons.course;

import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Shares the independent runs of a long test among all processors. */
public final class ParallelRuns {
  private ParallelRuns() {}

  /**
   * Calls a run with each number from 0 to {@code count - 1}. If runs fail, throws the failure of
   * the lowest number, whichever processor finishes first.
   */
  public static void run(int count, IntConsumer run) {
    Throwable first =
        IntStream.range(0, count)
            .parallel()
            .mapToObj(number -> failureOf(run, number))
            .flatMap(Optional::stream)
            .findFirst()
            .orElse(null);
    if (first instanceof Error error) {
      throw error;
    } else if (first instanceof RuntimeException exception) {
      throw exception;
    }
  }

  private static Optional<Throwable> failureOf(IntConsumer run, int number) {
    try {
      run.accept(number);
      return Optional.empty();
    } catch (RuntimeException | Error failure) {
      return Optional.of(failure);
    }
  }
}
