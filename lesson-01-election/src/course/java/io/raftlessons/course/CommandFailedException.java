package io.raftlessons.course;

/**
 * Reports that a command with correct arguments has failed. The exception has no stack trace,
 * because Maven would print it around the message.
 */
public final class CommandFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public CommandFailedException(String message) {
    super(message, null, false, false);
  }
}
