package io.raftlessons.substitutes.java.lang;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Methods of {@link String} that TeaVM lacks or runs too slowly. */
class StringMethods {
  /** Splits the text without a regular expression, which would take most of the time. */
  public Stream<String> lines() {
    String text = (String) (Object) this;
    List<String> lines = new ArrayList<>();
    String plain = text.indexOf('\r') < 0 ? text : text.replace("\r\n", "\n").replace('\r', '\n');
    int from = 0;
    while (from < plain.length()) {
      int found = plain.indexOf('\n', from);
      int end = found < 0 ? plain.length() : found;
      lines.add(plain.substring(from, end));
      from = end + 1;
    }
    return lines.stream();
  }

  public String indent(int blanks) {
    StringBuilder indented = new StringBuilder();
    for (String line : ((String) (Object) this).lines().toList()) {
      int present = line.length() - line.stripLeading().length();
      indented
          .append(
              blanks >= 0
                  ? " ".repeat(blanks).concat(line)
                  : line.substring(-Math.max(blanks, -present)))
          .append('\n');
    }
    return indented.toString();
  }

  /** Encodes ASCII without an encoder, whose buffers would slow down a simulation. */
  public byte[] getBytes(Charset charset) {
    String text = (String) (Object) this;
    byte[] bytes = new byte[text.length()];
    boolean ascii = charset.equals(StandardCharsets.UTF_8);
    for (int i = 0; ascii && i < bytes.length; i++) {
      bytes[i] = (byte) text.charAt(i);
      ascii = text.charAt(i) <= Byte.MAX_VALUE;
    }
    if (!ascii) {
      ByteBuffer encoded = charset.encode(text);
      bytes = new byte[encoded.remaining()];
      encoded.get(bytes);
    }
    return bytes;
  }
}
