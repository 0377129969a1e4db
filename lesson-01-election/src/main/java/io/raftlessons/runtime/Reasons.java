package io.raftlessons.runtime;

/**
 * Describes an exception for a message to the user. Many exceptions, such as an {@code
 * EOFException}, have no message, so {@link Throwable#getMessage} would print "null".
 *
 * @hidden
 */
@Internal
public final class Reasons {
  private static final class Explanation extends Exception {
    private static final long serialVersionUID = 1;

    Explanation(String text) {
      super(text);
    }
  }

  private Reasons() {}

  /**
   * Attaches a text that {@link #of} returns in place of the exception's message. A wrapper would
   * hide the class of the exception from the programs that catch it.
   */
  public static void explain(Throwable failure, String text) {
    failure.addSuppressed(new Explanation(text));
  }

  /**
   * Returns the attached explanation of an exception, or else its message. If it has neither,
   * returns its class and its cause.
   */
  public static String of(Throwable failure) {
    for (Throwable attached : failure.getSuppressed()) {
      if (attached instanceof Explanation) {
        return of(attached);
      }
    }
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
