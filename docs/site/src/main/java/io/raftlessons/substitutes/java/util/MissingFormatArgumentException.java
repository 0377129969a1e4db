package io.raftlessons.substitutes.java.util;

/** Replaces {@link java.util.MissingFormatArgumentException}, which TeaVM lacks. */
public class MissingFormatArgumentException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public MissingFormatArgumentException(String specifier) {
    super("Format specifier '" + specifier + "'");
  }
}
