package io.raftlessons.course.submissions;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Divides the time for one submission among its parts, which are graded one after another. */
public final class TimeBudget {
  /** Gradescope's timeout of 600 s, less a minute to start the container and to end the JVMs. */
  static final int DEFAULT_SECONDS = 540;

  /** The time that no earlier part can take from a later part: a fifth of the budget. */
  private final Duration reserve;

  /** The same for a part that takes only seconds: a twentieth of the budget. */
  private final Duration shortReserve;

  private final LongSupplier nanoTime;

  /** The value of {@link #nanoTime} at which the budget is used up. */
  private final long deadline;

  TimeBudget(Duration total, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    reserve = total.dividedBy(5);
    shortReserve = total.dividedBy(20);
    deadline = nanoTime.getAsLong() + total.toNanos();
  }

  /** Starts the budget that the system property {@code grade.total.seconds} sets. */
  public static TimeBudget usual() {
    int seconds = Integer.getInteger("grade.total.seconds", DEFAULT_SECONDS);
    return new TimeBudget(Duration.ofSeconds(seconds), System::nanoTime);
  }

  /** Returns how long the next part may take, if these numbers of parts follow it. */
  Duration share(int laterParts, int laterShortParts) {
    Duration share =
        Duration.ofNanos(deadline - nanoTime.getAsLong())
            .minus(reserve.multipliedBy(laterParts))
            .minus(shortReserve.multipliedBy(laterShortParts));
    return share.isNegative() ? Duration.ZERO : share;
  }
}
