package io.raftlessons.course;

import io.raftlessons.course.lab.launcher.Spelling;
import java.util.Collection;

/**
 * Reports a mistake on the command line. The exception has no stack trace, because Maven would
 * print it around the message.
 */
public final class UsageException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public UsageException(String message) {
    super(message);
  }

  /**
   * Returns the exception for a name that does not exist. The message suggests the most similar
   * name if that is near, and otherwise lists all names.
   *
   * @param what the kind of thing that has the name, such as {@code exercise}
   * @param known all names that exist
   */
  public static UsageException unknown(String what, String name, Collection<String> known) {
    String choices = known.isEmpty() ? "" : "Choose one of: " + String.join(" ", known);
    return unknown(what, name, known, choices);
  }

  /** Returns the exception for a name that does not exist, with advice if no other name is near. */
  public static UsageException unknown(
      String what, String name, Collection<String> known, String advice) {
    String help =
        Spelling.nearest(name, known).map(near -> "Did you mean '" + near + "'?").orElse(advice);
    return new UsageException(("there is no " + what + " '" + name + "'. " + help).strip());
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
