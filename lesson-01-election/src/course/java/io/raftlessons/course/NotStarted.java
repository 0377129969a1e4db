package io.raftlessons.course;

import java.util.Optional;
import org.opentest4j.TestAbortedException;

/**
 * Thrown when a test reaches an exercise that the student has not started. Such a test has not
 * failed, because the student has not written the code yet. JUnit counts the test as aborted.
 */
public final class NotStarted extends TestAbortedException {
  private static final long serialVersionUID = 1;

  private final String exercise;

  public NotStarted(String exercise) {
    super("exercise " + exercise + " is not started");
    this.exercise = exercise;
  }

  /** Returns the id of the exercise, such as {@code 1.3}. */
  public String exercise() {
    return exercise;
  }

  /** Returns the exception of this type among the causes of a failure; empty if there is none. */
  public static Optional<NotStarted> in(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NotStarted found) {
        return Optional.of(found);
      }
    }
    return Optional.empty();
  }
}
