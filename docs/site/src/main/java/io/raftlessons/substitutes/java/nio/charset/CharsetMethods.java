package io.raftlessons.substitutes.java.nio.charset;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Decodes ASCII without a decoder. Each of TeaVM's decoders and encoders allocates large buffers,
 * which takes a fifth of a simulation's time.
 */
class CharsetMethods {
  public CharBuffer decode(ByteBuffer bytes) throws CharacterCodingException {
    Charset charset = (Charset) (Object) this;
    char[] text = new char[bytes.remaining()];
    boolean ascii = charset.equals(StandardCharsets.UTF_8);
    for (int i = 0; ascii && i < text.length; i++) {
      byte value = bytes.get(bytes.position() + i);
      text[i] = (char) value;
      ascii = value >= 0;
    }
    if (ascii) {
      bytes.position(bytes.limit());
      return CharBuffer.wrap(text);
    }
    return charset
        .newDecoder()
        .onMalformedInput(CodingErrorAction.REPLACE)
        .onUnmappableCharacter(CodingErrorAction.REPLACE)
        .decode(bytes);
  }
}
