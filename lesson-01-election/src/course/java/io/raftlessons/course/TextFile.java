package io.raftlessons.course;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.runtime.DecodedText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A text file as an editor saved it: in UTF-8, UTF-16 or Windows-1252, with or without a byte order
 * mark, and with any line ends. The course reads every file that people edit through this class.
 *
 * @param text the content with its own line ends, without the byte order mark
 * @param hasMark whether the file begins with a byte order mark
 */
public record TextFile(String text, Charset charset, boolean hasMark) {
  private static final String MARK = "\uFEFF";

  /** Reads a file that the caller may write again. */
  public static TextFile read(Path file) throws IOException {
    return decode(Files.readAllBytes(file));
  }

  /** Returns the content of a file, with {@code \n} at the end of its lines. */
  public static String readString(Path file) throws IOException {
    return read(file).normalized();
  }

  /** Returns the lines of a file. */
  public static List<String> readLines(Path file) throws IOException {
    return read(file).text().lines().toList();
  }

  /** Decodes the bytes of a file. */
  public static TextFile decode(byte[] bytes) {
    DecodedText decoded = DecodedText.of(bytes);
    return new TextFile(decoded.text(), decoded.charset(), decoded.hasMark());
  }

  /** Returns the content with {@code \n} at the end of its lines. */
  public String normalized() {
    return text.replace("\r\n", "\n").replace('\r', '\n');
  }

  /** Returns the line end that a text uses, which is that of its last complete line. */
  public static String lineEnd(String text) {
    int last = text.lastIndexOf('\n');
    if (last < 0) {
      return text.contains("\r") ? "\r" : "\n";
    }
    return text.startsWith("\r\n", last - 1) ? "\r\n" : "\n";
  }

  /**
   * Writes another text in the encoding of this file.
   *
   * @throws UsageException if the encoding lacks a character of the text. An 8-bit encoding is only
   *     assumed, so a conversion to UTF-8 could change the characters of the file
   */
  public void write(Path file, String changed) throws IOException {
    String content = (hasMark ? MARK : "") + changed;
    if (!charset.newEncoder().canEncode(content)) {
      throw new UsageException(
          "cannot write to %s, because it is not valid UTF-8. Save it as UTF-8, and repeat the command"
              .formatted(file));
    }
    FileReplacement.write(file, content.getBytes(charset));
  }

  /** Creates or replaces a file in UTF-8, with the guarantees of {@link FileReplacement}. */
  public static void writeString(Path file, String text) throws IOException {
    FileReplacement.write(file, text.getBytes(UTF_8));
  }

  /** Does the same as {@link #writeString}, and ends each line with {@code \n}. */
  public static void writeLines(Path file, List<String> lines) throws IOException {
    writeString(file, lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
  }
}
