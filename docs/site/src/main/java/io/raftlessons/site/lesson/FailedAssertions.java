package io.raftlessons.site.lesson;

import java.util.IdentityHashMap;
import java.util.Optional;

/**
 * Records the expression that each failed assertion has checked. A JVM finds them through the stack
 * trace, which compiled JavaScript lacks. So the build makes each assertion call {@link #note}.
 */
public final class FailedAssertions {
  private static final IdentityHashMap<AssertionError, String> EXPRESSIONS =
      new IdentityHashMap<>();

  private FailedAssertions() {}

  /** Records a failure's expression unless an inner assertion has done so. Returns the failure. */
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
