package io.raftlessons.site.interpreter;

/** Makes the exceptions in the student's code look like those of a JVM. */
final class Failures {
  /** The prefix of the message of a RuntimeException in which TeaVM wraps a JavaScript error. */
  private static final String JAVASCRIPT = "(JavaScript) ";

  private Failures() {}

  /**
   * Throws an exception, even a checked one. This method never returns; its return type lets the
   * caller write {@code throw raise(failure)}.
   */
  static RuntimeException raise(Throwable failure) {
    return Failures.<RuntimeException>raiseAs(failure);
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> RuntimeException raiseAs(Throwable failure) throws T {
    throw (T) failure;
  }

  static ClassCastException wrongClass(String actual, String wanted) {
    return new ClassCastException("class " + actual + " cannot be cast to class " + wanted);
  }

  /** Translates a JavaScript error into the exception that a JVM throws in the same situation. */
  static Throwable translate(Throwable failure) {
    String text = failure.getClass() == RuntimeException.class ? failure.getMessage() : null;
    if (text == null || !text.startsWith(JAVASCRIPT)) {
      return failure;
    } else if (text.contains("call stack") || text.contains("too much recursion")) {
      return new StackOverflowError();
    } else if (text.contains("ivision by zero") || text.contains("invalid divisor")) {
      return new ArithmeticException("/ by zero");
    } else if (text.contains("TypeError")) {
      return text.contains("null") ? new NullPointerException() : new ClassCastException();
    } else if (text.contains("array length")) {
      return new NegativeArraySizeException();
    } else if (text.contains("allocation")) {
      return new OutOfMemoryError("Java heap space");
    }
    return failure;
  }
}
