package io.raftlessons.course.lab.launcher;

/** Ends the launcher with a message for the user and the exit code 2. */
final class LaunchException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LaunchException(String message) {
    super(message);
  }
}
