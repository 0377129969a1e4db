package io.raftlessons.replication;

import org.jspecify.annotations.Nullable;

/**
 * Chooses how many waiting entries a state machine gets in one call. A large call saves the
 * machine's fixed cost, such as a transaction, but answers no caller before its end. So the limit
 * follows the measured time of the calls.
 *
 * <p>The fixed cost may exceed the target, and smaller calls would then only waste time. Two calls
 * of different sizes tell that cost from the cost of the commands.
 */
final class MergeLimit {
  private record Call(int commands, long nanos) {}

  private final long targetNanos;

  /**
   * The number of entries up to which batches are merged. It only doubles with each full call,
   * because a few quick commands say little about the time of many others.
   */
  private long merged = 1;

  /** The number of entries above which a batch is split. None is until the fixed cost is known. */
  private int largest = Integer.MAX_VALUE;

  /** The call with which a call of another size is compared; null before the first call. */
  private @Nullable Call earlier;

  /** The nanoseconds of a call that do not depend on its size; 0 until they are known. */
  private double fixedNanos;

  private boolean knowsFixedCost;

  /**
   * @param targetNanos how long a call should take at most
   */
  MergeLimit(long targetNanos) {
    this.targetNanos = targetNanos;
  }

  /**
   * Returns the limit for the next call, which is at least 1.
   *
   * @param oldestBatch the size of the oldest waiting batch
   */
  int entries(int oldestBatch) {
    return (int) Math.min(largest, Math.max(oldestBatch, merged));
  }

  /** Adapts the limit to a call that took {@code nanos} for at least one command. */
  void measured(int commands, long nanos) {
    estimateFixedCost(new Call(commands, nanos));
    int fitting = fitting(commands, nanos);
    merged = Math.min(fitting, Math.max(merged, 2L * commands));
    largest = knowsFixedCost ? fitting : Integer.MAX_VALUE;
  }

  private void estimateFixedCost(Call latest) {
    Call other = earlier;
    if (other == null || other.commands() == latest.commands()) {
      earlier = latest;
    } else if (differClearly(other.commands(), latest.commands())) {
      double perCommand =
          (double) (latest.nanos() - other.nanos()) / (latest.commands() - other.commands());
      fixedNanos = Math.max(0, latest.nanos() - latest.commands() * perCommand);
      knowsFixedCost = true;
      earlier = latest;
    }
    fixedNanos = Math.min(fixedNanos, latest.nanos());
  }

  /** Returns whether two sizes are so far apart that jitter cannot explain their times. */
  private static boolean differClearly(long one, long other) {
    return Math.max(one, other) >= 2 * Math.min(one, other);
  }

  /**
   * Returns how many commands fit into the allowed time. The result differs from the given size, so
   * that further calls correct an estimate that is outdated.
   */
  private int fitting(int commands, long nanos) {
    double allowed = Math.max(targetNanos, 2 * fixedNanos);
    double estimate = commands * (allowed - fixedNanos) / Math.max(1, nanos - fixedNanos);
    // In the browser, the cast of a larger number would wrap around instead of saturating.
    int fitting = (int) Math.min(estimate, Integer.MAX_VALUE);
    return nanos > allowed && commands > 1
        ? Math.max(1, Math.min(fitting, commands / 2))
        : Math.max(fitting, commands + 1);
  }
}
