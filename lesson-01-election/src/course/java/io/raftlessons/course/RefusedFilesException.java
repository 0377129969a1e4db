package io.raftlessons.course;

import java.io.IOException;

/**
 * Reports a student's mistake in the submitted files, such as two versions of a class. Any other
 * {@link IOException} is a failure of this machine, and must not cost the student points.
 */
public final class RefusedFilesException extends IOException {
  private static final long serialVersionUID = 1;

  public RefusedFilesException(String message) {
    super(message);
  }
}
