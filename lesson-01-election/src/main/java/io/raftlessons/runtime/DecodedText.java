package io.raftlessons.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sigpwned.chardet4j.ByteOrderMark;
import com.sigpwned.chardet4j.com.ibm.icu.text.CharsetDetector;
import com.sigpwned.chardet4j.com.ibm.icu.text.CharsetMatch;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * A text in UTF-8, UTF-16 or UTF-32, with or without a byte-order mark. All other bytes count as
 * Windows-1252. The course's tools and the cluster use this class. A server does not, so the
 * library chardet4j is an optional dependency.
 *
 * @param text the content without the byte-order mark
 * @param hasMark whether the bytes begin with a byte-order mark
 * @hidden
 */
@Internal
public record DecodedText(String text, Charset charset, boolean hasMark) {
  /** Number of bytes that the detector gets. ICU recognizes UTF-16 by this many. */
  private static final int SAMPLE_BYTES = 30;

  /** The confidence with which ICU calls any bytes UTF-16. */
  private static final int NO_EVIDENCE = 10;

  /** Decodes the bytes of a file or a request. */
  public static DecodedText of(byte[] bytes) {
    int start = ByteOrderMark.detect(bytes).map(ByteOrderMark::length).orElse(0);
    byte[] content = Arrays.copyOfRange(bytes, start, bytes.length);
    byte[] sample = Arrays.copyOf(bytes, Math.min(SAMPLE_BYTES, bytes.length));
    // ICU's other matches are statistical: they take English with one umlaut in UTF-8 for Latin-1.
    Stream<String> unicode =
        Stream.of(new CharsetDetector().setText(sample).detectAll())
            .filter(match -> match.getConfidence() > NO_EVIDENCE)
            .map(CharsetMatch::getName)
            .filter(name -> name.startsWith("UTF"));
    // Latin-1 defines all bytes, so a file in another code page can be written back unchanged.
    Charset charset =
        Stream.concat(unicode, Stream.of("windows-1252"))
            .map(Charset::forName)
            .filter(each -> Arrays.equals(new String(content, each).getBytes(each), content))
            .findFirst()
            .orElse(ISO_8859_1);
    return new DecodedText(new String(content, charset), charset, start > 0);
  }

  /** Returns whether the characters outside ASCII are certain, and not assumed. */
  public boolean isUnicode() {
    return charset.name().startsWith("UTF");
  }

  /** Returns the predicate of a message about a text that is not UTF-8, such as "is UTF-16LE". */
  public String whyNotUtf8() {
    return isUnicode()
        ? "is " + charset.name() + ", not UTF-8"
        : "is not UTF-8, but perhaps Latin-1 (ISO-8859-1 or Windows-1252)";
  }

  /** Hides the text, which may be a secret. */
  @Override
  public String toString() {
    return "text in " + charset.name();
  }
}
