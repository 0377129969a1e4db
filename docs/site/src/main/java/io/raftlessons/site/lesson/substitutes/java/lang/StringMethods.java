package io.raftlessons.site.lesson.substitutes.java.lang;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Encodes ASCII without an encoder, whose buffers would slow down a simulation. */
class StringMethods {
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
