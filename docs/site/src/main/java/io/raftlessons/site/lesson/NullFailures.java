package io.raftlessons.site.lesson;

import io.raftlessons.course.testrun.Grade;

/**
 * Explains a failure of the course's compiled code on a null from the student's code. Compiled code
 * has no null checks, so the browser reports a TypeError with shortened names.
 */
public final class NullFailures {
  /** Replaces the browser's message. A JVM names the variable instead. */
  public static final String MESSAGE =
      "NullPointerException: the given code has received null. Check what your methods return and pass on.";

  private static final String TYPE_ERROR =
      "(RuntimeException: )?\\(JavaScript\\) TypeError: .*null.*";

  private NullFailures() {}

  static Grade reworded(Grade grade) {
    return new Grade(
        grade.test(),
        grade.state(),
        grade.clean(),
        grade.total(),
        grade.millis(),
        grade.why().replaceAll(TYPE_ERROR, MESSAGE),
        grade.trace());
  }
}
