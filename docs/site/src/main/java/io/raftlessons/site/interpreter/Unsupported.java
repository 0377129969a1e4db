package io.raftlessons.site.interpreter;

/** Thrown when the browser cannot run a part of the student's code. */
final class Unsupported extends LinkageError {
  private static final long serialVersionUID = 1;

  /** Creates the error for an unsupported feature, such as {@code Thread.sleep}. */
  Unsupported(String part) {
    super("The browser cannot run " + part + ". ./lab can run it in a clone of the course.");
  }
}
