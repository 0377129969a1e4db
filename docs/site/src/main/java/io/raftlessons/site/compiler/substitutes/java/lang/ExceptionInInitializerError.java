package io.raftlessons.site.compiler.substitutes.java.lang;

/** Reports that the parser cannot read its tables. TeaVM lacks this class. */
@SuppressWarnings("JavaLangClash")
public class ExceptionInInitializerError extends LinkageError {
  private static final long serialVersionUID = 1;

  public ExceptionInInitializerError(String message) {
    super(message);
  }
}
