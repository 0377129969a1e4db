package io.raftlessons.runtime;

/**
 * Describes an exception for a message to the user. Many exceptions, such as an {@code
 * EOFException}, have no message, so {@link Throwable#getMessage} would print "null".
 */
@Internal
public final class Reasons {
  private Reasons() {}

  /** Returns the message of an exception. If it has none, returns its class and its cause. */
  public static String of(Throwable failure) {
    String message = failure.getMessage();
    Throwable cause = failure.getCause();
    if (message == null) {
      return cause == null ? failure.toString() : failure + ": " + cause;
    }
    if (cause != null && cause.getMessage() == null) {
      // Other libraries, such as the S3 client, append the missing message of a cause to their own.
      return message.replace(": null", ": " + cause);
    }
    return message;
  }
}
