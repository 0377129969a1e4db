package io.raftlessons.page.java.lang;

import java.util.Arrays;
import java.util.stream.Stream;

/** Methods of {@link String} that TeaVM lacks. */
class StringMethods {
  public Stream<String> lines() {
    String text = (String) (Object) this;
    String[] lines = text.split("\r\n|\r|\n", -1);
    int last = lines.length - 1;
    return Arrays.stream(lines).limit(lines[last].isEmpty() ? last : last + 1);
  }
}
