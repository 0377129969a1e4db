package io.raftlessons.cluster.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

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
  private static final CharMatcher LINE_BREAK = CharMatcher.anyOf("\r\n");

  /** Matches blanks or a byte-order mark, a comment sign, and the line up to its last BEGIN. */
  private static final String COMMENT =
      "[\\xEF\\xBB\\xBF\\xFE\\xFF \\t]*+(#|;|//)[^\\r\\n]*-----BEGIN ";

  /** Matches a label that ends with CERTIFICATE, or is PKCS7. Five dashes end a label. */
  private static final String CERTIFICATES = "(?s:(?:(?!-----).)*+(?<=CERTIFICATE)|PKCS7)";

  private static final Pattern COMMENTED_BEGIN = Pattern.compile("(?<![^\\r\\n])" + COMMENT);
  private static final Pattern COMMENT_AFTER_END =
      Pattern.compile("-----END [^\\r\\n-]*+-----" + COMMENT + CERTIFICATES + DASHES);

  /** The words after BEGIN, such as "CERTIFICATE". In a damaged file, they may contain a key. */
  private final String label;

  /** The text between the two markers; empty if a marker is incomplete. */
  private final String body;

  /** Whether both markers are at the start of a line, and have the same label. */
  private final boolean isRegular;

  /** Whether neither marker is at the start of a line, as in a block that is indented or quoted. */
  private final boolean isIndented;

  private PemBlock(String beforeBegin, String afterBegin) {
    List<String> parts = Splitter.on(DASHES).limit(3).splitToList(afterBegin);
    label = parts.get(0);
    body = parts.size() == 3 ? parts.get(1) : "";
    boolean hasSameEnd = parts.getLast().startsWith("END " + label + DASHES);
    isRegular = endsLine(beforeBegin) && endsLine(body) && hasSameEnd;
    isIndented = !endsLine(beforeBegin) && !endsLine(body);
  }

  private static boolean endsLine(String text) {
    return text.isEmpty() || LINE_BREAK.matches(text.charAt(text.length() - 1));
  }

  /** Returns the blocks of a file, and ignores the text around them, such as a byte-order mark. */
  static List<PemBlock> allIn(byte[] content) {
    return split(text(content));
  }

  /** Returns the blocks of a file that do not begin in a comment line. */
  static List<PemBlock> uncommentedIn(byte[] content) {
    return split(uncommentedText(content));
  }

  /**
   * Returns whether a comment follows an END marker, and a block with certificates begins in that
   * line. The block may be part of the comment, or the comment may have lost its line break.
   */
  static boolean hasAmbiguousComment(byte[] content) {
    return COMMENT_AFTER_END.matcher(uncommentedText(content)).find();
  }

  private static String uncommentedText(byte[] content) {
    return COMMENTED_BEGIN.matcher(text(content)).replaceAll("# ");
  }

  private static String text(byte[] content) {
    // Windows PowerShell writes UTF-16, which adds a zero byte to each character of a block.
    return new String(content, ISO_8859_1).replace("\0", "");
  }

  private static List<PemBlock> split(String text) {
    List<String> parts = Splitter.on(DASHES + "BEGIN ").splitToList(text);
    return IntStream.range(1, parts.size())
        .mapToObj(i -> new PemBlock(parts.get(i - 1), parts.get(i)))
        .toList();
  }

  String label() {
    return label;
  }

  boolean isRegular() {
    return isRegular;
  }

  boolean isIndented() {
    return isIndented;
  }

  boolean hasCertificates() {
    return label.matches(CERTIFICATES);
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
