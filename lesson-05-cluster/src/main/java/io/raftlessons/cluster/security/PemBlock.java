package io.raftlessons.cluster.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.io.IOException;
import java.util.Base64;
import java.util.List;

/**
 * One certificate, key or other object in a PEM file.
 *
 * <p>Bouncy Castle's reader finds a block only if each of its markers is alone on a line. A key
 * that has passed through YAML or an environment variable may be indented or have no line breaks,
 * so this class finds the markers anywhere.
 */
final class PemBlock {
  private static final String DASHES = "-----";
  private static final CharMatcher FILLING = CharMatcher.whitespace().or(CharMatcher.is('='));

  /** The words after BEGIN, such as "CERTIFICATE". In a damaged file, they may contain a key. */
  private final String label;

  /** The text between the two markers; empty if a marker is incomplete. */
  private final String body;

  private PemBlock(String afterBegin) {
    List<String> parts = Splitter.on(DASHES).limit(3).splitToList(afterBegin);
    label = parts.get(0);
    body = parts.size() == 3 ? parts.get(1) : "";
  }

  /** Returns the blocks of a file, and ignores the text around them, such as a byte-order mark. */
  static List<PemBlock> allIn(byte[] content) {
    // Windows PowerShell writes UTF-16, which adds a zero byte to each character of a block.
    String text = new String(content, ISO_8859_1).replace("\0", "");
    return Splitter.on(DASHES + "BEGIN ").splitToStream(text).skip(1).map(PemBlock::new).toList();
  }

  String label() {
    return label;
  }

  boolean hasCertificates() {
    return label.endsWith("CERTIFICATE") || label.equals("PKCS7");
  }

  boolean isPrivateKey() {
    return label.endsWith("PRIVATE KEY");
  }

  boolean isEncrypted() {
    return label.startsWith("ENCRYPTED") || body.contains("4,ENCRYPTED");
  }

  /** Returns the DER encoding of the object. The message of a failure quotes nothing. */
  byte[] decode() throws IOException {
    if (body.isBlank()) {
      throw new IOException("it is empty or has no END line");
    }
    try {
      return Base64.getDecoder().decode(FILLING.removeFrom(body));
    } catch (IllegalArgumentException e) {
      throw new IOException("its text is not Base64");
    }
  }
}
