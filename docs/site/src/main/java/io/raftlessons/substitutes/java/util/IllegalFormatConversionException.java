package io.raftlessons.substitutes.java.util;

/** Replaces {@link java.util.IllegalFormatConversionException}, whose message differs in TeaVM. */
public class IllegalFormatConversionException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public IllegalFormatConversionException(char conversion, Class<?> argument) {
    super(conversion + " != " + argument.getName());
  }
}
