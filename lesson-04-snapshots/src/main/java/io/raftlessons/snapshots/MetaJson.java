package io.raftlessons.snapshots;

import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.UnknownFormatException;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.SnapshotMeta;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Writes and reads {@code meta.json}, the meta of a snapshot. It is JSON in ASCII, so that people
 * and tools can read it.
 *
 * <p>The first line contains the number of the format, and the last line contains the CRC32C of
 * everything before it. These two lines are the same in every format. So a flipped bit in the
 * number is recognized as damage, and not taken for a newer release. Because of the CRC, only the
 * exact text that was written is valid. So this class reads the values in their order, and then
 * compares the whole text with what it would write for them.
 *
 * @hidden
 */
@Internal
public final class MetaJson {
  static final int FORMAT = 1;

  private static final String CRC_BEGINS = "  \"crc32c\": \"";
  private static final String CRC_ENDS = "\"\n}\n";
  private static final int CRC_LINE = CRC_BEGINS.length() + 8 + CRC_ENDS.length();

  /** A field with its name and its value, which is a string or a number. */
  private static final Pattern FIELD = Pattern.compile("\"(\\w+)\": (?:\"([^\"]*)\"|(\\d+))");

  private static final Pattern ESCAPED = Pattern.compile("\\\\u([0-9a-f]{4})");

  /**
   * Reports that a text is not what was written.
   *
   * @hidden
   */
  public static final class BrokenException extends Exception {
    private static final long serialVersionUID = 1L;

    BrokenException(String reason) {
      super(reason);
    }
  }

  private final Matcher fields;

  private MetaJson(String text) {
    fields = FIELD.matcher(text);
  }

  /**
   * Returns the meta as ASCII text that ends with a line feed. The numbers in the meta must not be
   * negative.
   */
  public static byte[] encode(SnapshotMeta meta) {
    StringBuilder text = new StringBuilder("{\n  \"format\": ").append(FORMAT);
    text.append(",\n  \"id\": ").append(quoted(meta.getId()));
    text.append(",\n  \"index\": ").append(meta.getIndex());
    text.append(",\n  \"term\": ").append(meta.getTerm());
    text.append(",\n  \"configuration\": [");
    String separator = "\n    ";
    for (Server server : meta.getConfiguration().getServersList()) {
      text.append(separator).append("{\"id\": ").append(quoted(server.getId()));
      text.append(", \"address\": ").append(quoted(server.getAddress()));
      text.append(", \"suffrage\": ").append(quoted(server.getSuffrage().name()));
      text.append(", \"storage\": ").append(quoted(hex(server.getStorage())));
      text.append(", \"joined\": ").append(server.getJoined()).append('}');
      separator = ",\n    ";
    }
    text.append("\n  ],\n  \"configurationIndex\": ").append(meta.getConfigurationIndex());
    text.append(",\n  \"time\": ").append(meta.getTime());
    text.append(",\n  \"size\": ").append(meta.getSize());
    text.append(",\n  \"checksum\": ").append(quoted(hex(meta.getChecksum()))).append(",\n");
    byte[] bytes = text.toString().getBytes(StandardCharsets.US_ASCII);
    String crc = HexFormat.of().toHexDigits(crc(bytes, bytes.length));
    return text.append(CRC_BEGINS)
        .append(crc)
        .append(CRC_ENDS)
        .toString()
        .getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Reads a meta.
   *
   * @param name the file name, for error messages
   * @throws BrokenException if the text is not what was written
   * @throws UnknownFormatException if the text is undamaged but has another format
   */
  public static SnapshotMeta decode(String name, byte[] bytes)
      throws BrokenException, UnknownFormatException {
    int body = bytes.length - CRC_LINE;
    if (body < 0) {
      throw new BrokenException("it has only " + bytes.length + " bytes");
    }
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    if (!text.endsWith(CRC_BEGINS + HexFormat.of().toHexDigits(crc(bytes, body)) + CRC_ENDS)) {
      throw new BrokenException("it differs from what was written at byte " + body);
    }
    try {
      MetaJson json = new MetaJson(text);
      long format = Long.parseLong(json.next("format"));
      if (format != FORMAT) {
        throw new UnknownFormatException(name, (int) Math.min(format, Integer.MAX_VALUE), FORMAT);
      }
      SnapshotMeta meta = json.meta();
      if (!Arrays.equals(encode(meta), bytes)) {
        throw new BrokenException("it differs from what was written");
      }
      return meta;
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new BrokenException("it differs from what was written: " + Reasons.of(e));
    }
  }

  private SnapshotMeta meta() {
    SnapshotMeta.Builder meta =
        SnapshotMeta.newBuilder()
            .setId(next("id"))
            .setIndex(Long.parseLong(next("index")))
            .setTerm(Long.parseLong(next("term")));
    while (fields.find() && fields.group(1).equals("id")) {
      meta.getConfigurationBuilder()
          .addServersBuilder()
          .setId(value("id"))
          .setAddress(next("address"))
          .setSuffrage(Server.Suffrage.valueOf(next("suffrage")))
          .setStorage(HexFormat.fromHexDigitsToLong(next("storage")))
          .setJoined(Long.parseLong(next("joined")));
    }
    return meta.setConfigurationIndex(Long.parseLong(value("configurationIndex")))
        .setTime(Long.parseLong(next("time")))
        .setSize(Long.parseLong(next("size")))
        .setChecksum(HexFormat.fromHexDigitsToLong(next("checksum")))
        .build();
  }

  /** Returns the value of the next field, which must have this name. */
  private String next(String name) {
    fields.find();
    return value(name);
  }

  /**
   * Returns the value of the current field, which must have this name.
   *
   * @throws IllegalStateException if there are no more fields
   */
  private String value(String name) {
    if (!fields.group(1).equals(name)) {
      throw new IllegalArgumentException("there is no " + name);
    }
    return fields.group(2) == null
        ? fields.group(3)
        : ESCAPED
            .matcher(fields.group(2))
            .replaceAll(
                code ->
                    Matcher.quoteReplacement(
                        Character.toString(HexFormat.fromHexDigits(code.group(1)))));
  }

  /**
   * Returns a JSON string. Quotes, backslashes and characters that are not printable ASCII become
   * {@code \}{@code uXXXX}.
   */
  private static String quoted(String string) {
    StringBuilder text = new StringBuilder("\"");
    for (int i = 0; i < string.length(); i++) {
      char c = string.charAt(i);
      if (c < ' ' || c > '~' || c == '"' || c == '\\') {
        text.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        text.append(c);
      }
    }
    return text.append('"').toString();
  }

  private static String hex(long number) {
    return HexFormat.of().toHexDigits(number);
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
