package io.raftlessons.substitutes.java.util;

/** Replaces {@link java.util.UnknownFormatConversionException}, whose message differs in TeaVM. */
public class UnknownFormatConversionException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public UnknownFormatConversionException(String conversion) {
    super("Conversion = '" + conversion + "'");
  }
}
