package io.raftlessons.substitutes.java.io;

import java.io.PrintStream;
import java.util.Locale;

/** Formats as {@link String#format} does, which knows {@code %n}. */
class PrintStreamMethods {
  public PrintStream format(Locale locale, String format, Object... values) {
    PrintStream stream = (PrintStream) (Object) this;
    stream.print(String.format(locale, format, values));
    return stream;
  }
}
