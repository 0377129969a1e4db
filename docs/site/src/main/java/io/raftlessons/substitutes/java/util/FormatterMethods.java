package io.raftlessons.substitutes.java.util;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Formatter;

/** Makes {@code String.format} and {@code printf} use {@link FormatString}. */
class FormatterMethods {
  public Formatter format(String format, Object... values) {
    Formatter formatter = (Formatter) (Object) this;
    try {
      formatter.out().append(new FormatString(format, formatter.locale()).apply(values));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return formatter;
  }
}
