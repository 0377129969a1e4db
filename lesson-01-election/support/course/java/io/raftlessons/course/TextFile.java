package io.raftlessons.course;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
    Charset charset = charset(bytes);
    String text = new String(bytes, charset);
    boolean hasMark = text.startsWith(MARK);
    return new TextFile(hasMark ? text.substring(1) : text, charset, hasMark);
  }

  private static Charset charset(byte[] bytes) {
    // Without a mark, UTF-16 shows itself by the zero byte in the first character, which is ASCII.
    String start = new String(bytes, 0, Math.min(3, bytes.length), ISO_8859_1);
    if (start.startsWith("\u00FE\u00FF") || start.indexOf(0) == 0) {
      return UTF_16BE;
    }
    if (start.startsWith("\u00FF\u00FE") || start.indexOf(0) == 1) {
      return UTF_16LE;
    }
    if (start.equals("\u00EF\u00BB\u00BF") || isIn(UTF_8, bytes)) {
      return UTF_8;
    }
    Charset windows = Charset.forName("windows-1252");
    // Latin-1 defines all bytes, so a file in another code page is written back unchanged.
    return isIn(windows, bytes) ? windows : ISO_8859_1;
  }

  private static boolean isIn(Charset charset, byte[] bytes) {
    return Arrays.equals(new String(bytes, charset).getBytes(charset), bytes);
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
   * Writes another text in the encoding of this file. Writes UTF-8 if the encoding lacks a
   * character of the text, so that no character is lost.
   */
  public void write(Path file, String changed) throws IOException {
    Charset target = charset.newEncoder().canEncode(changed) ? charset : UTF_8;
    FileReplacement.write(file, ((hasMark ? MARK : "") + changed).getBytes(target));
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
