package io.raftlessons.site.lesson;

import java.util.IdentityHashMap;
import java.util.Optional;

/**
 * Knows the expressions that failed assertions have checked. A JVM finds them through the stack
 * trace, which compiled JavaScript lacks. So the build makes each assertion call {@link #note}.
 */
public final class FailedAssertions {
  private static final IdentityHashMap<AssertionError, String> EXPRESSIONS =
      new IdentityHashMap<>();

  private FailedAssertions() {}

  /** Returns a failure, after noting its expression unless an inner assertion has done so. */
  public static AssertionError note(AssertionError failure, String expression) {
    EXPRESSIONS.putIfAbsent(failure, expression);
    return failure;
  }

  public static Optional<String> expression(AssertionError failure) {
    return Optional.ofNullable(EXPRESSIONS.get(failure));
  }

  static void clear() {
    EXPRESSIONS.clear();
  }
}
