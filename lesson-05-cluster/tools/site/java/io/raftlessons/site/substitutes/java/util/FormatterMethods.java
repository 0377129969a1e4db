package io.raftlessons.site.substitutes.java.util;

import java.util.Arrays;
import java.util.Formatter;

/** Corrects TeaVM's formatter, which lacks {@code %n} and uses up an argument for {@code %%}. */
class FormatterMethods {
  public Formatter format(String format, Object... values) {
    Object[] given = values == null ? new Object[1] : values;
    Object[] all = Arrays.copyOf(given, given.length + 1, Object[].class);
    all[given.length] = "%";
    StringBuilder known = new StringBuilder();
    int from = 0;
    for (int at = format.indexOf('%'); at >= 0; at = format.indexOf('%', from)) {
      int end = Math.min(at + 2, format.length());
      known.append(format, from, at);
      if (format.startsWith("%n", at)) {
        known.append('\n');
      } else if (format.startsWith("%%", at)) {
        known.append('%').append(all.length).append("$s");
      } else {
        known.append(format, at, end);
      }
      from = end;
    }
    Formatter formatter = (Formatter) (Object) this;
    return formatter.format(
        formatter.locale(),
        known.append(format, from, format.length()).toString(),
        format.contains("%%") ? all : given);
  }
}
