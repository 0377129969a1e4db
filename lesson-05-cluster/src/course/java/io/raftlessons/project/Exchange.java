package io.raftlessons.project;

import org.jspecify.annotations.Nullable;

/**
 * A call as its caller sees it, over all its attempts.
 *
 * @param start the time of the first attempt, in virtual nanoseconds
 * @param end the time of the first answer; {@link #NEVER} if there is no answer
 * @param answer a Boolean or a {@link Shop.Plan}; null if there is no answer
 * @param isRepeated whether the call has more than one attempt
 */
record Exchange(Call call, long start, long end, @Nullable Object answer, boolean isRepeated) {
  static final long NEVER = Long.MAX_VALUE;

  /** Creates the exchange of a first attempt. */
  Exchange(Call call, long start) {
    this(call, start, NEVER, null, false);
  }

  Exchange answered(long time, Object value) {
    return new Exchange(call, start, time, value, isRepeated);
  }

  Exchange unanswered() {
    return new Exchange(call, start, NEVER, null, isRepeated);
  }

  Exchange repeated() {
    return new Exchange(call, start, end, answer, true);
  }

  boolean hasSucceeded() {
    return Boolean.TRUE.equals(answer);
  }
}
