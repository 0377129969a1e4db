package io.raftlessons.course;

/**
 * Reports errors in a student's source files. Any other exception during a compilation is a failure
 * of the course, and must not cost the student points.
 */
public final class DoesNotCompileException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public DoesNotCompileException(String message) {
    super(message);
  }
}
