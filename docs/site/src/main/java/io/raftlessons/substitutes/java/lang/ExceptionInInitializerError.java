package io.raftlessons.substitutes.java.lang;

/** Replaces {@link java.lang.ExceptionInInitializerError}, which TeaVM lacks. */
@SuppressWarnings("JavaLangClash")
public class ExceptionInInitializerError extends LinkageError {
  private static final long serialVersionUID = 1;

  public ExceptionInInitializerError(Throwable cause) {
    initCause(cause);
  }

  public ExceptionInInitializerError(String message) {
    super(message);
  }
}
