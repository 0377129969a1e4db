package io.raftlessons.site.lesson.substitutes.io.raftlessons.course.testrun;

import io.raftlessons.site.lesson.FailedAssertions;
import java.util.Optional;

/** Finds the expression of a failed assertion without a stack trace and without source files. */
public final class CheckedExpression {
  private CheckedExpression() {}

  static Optional<String> of(AssertionError failure) {
    return FailedAssertions.expression(failure);
  }
}
