package io.raftlessons.cluster.launcher;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.SimpleJavaFileObject;

/**
 * A student's source file in an encoding that {@code ./lab} accepts: UTF-8, UTF-16 or Windows-1252.
 * The compiler itself accepts only one encoding and no byte order mark.
 */
final class ExerciseFile extends SimpleJavaFileObject {
  private final String text;

  private ExerciseFile(Path file, String text) {
    super(file.toUri(), Kind.SOURCE);
    this.text = text;
  }

  static ExerciseFile read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    String text = new String(bytes, charset(bytes));
    return new ExerciseFile(file, text.startsWith("\uFEFF") ? text.substring(1) : text);
  }

  /** Recognizes UTF-16 by its byte order mark, or by the zero byte in the first character. */
  private static Charset charset(byte[] bytes) {
    String start = new String(bytes, 0, Math.min(3, bytes.length), StandardCharsets.ISO_8859_1);
    if (start.startsWith("\u00FE\u00FF") || start.indexOf(0) == 0) {
      return StandardCharsets.UTF_16BE;
    }
    if (start.startsWith("\u00FF\u00FE") || start.indexOf(0) == 1) {
      return StandardCharsets.UTF_16LE;
    }
    boolean isUtf8 =
        start.equals("\u00EF\u00BB\u00BF")
            || !new String(bytes, StandardCharsets.UTF_8).contains("\uFFFD");
    return isUtf8 ? StandardCharsets.UTF_8 : Charset.forName("windows-1252");
  }

  List<String> lines() {
    return text.lines().toList();
  }

  @Override
  public CharSequence getCharContent(boolean ignoreEncodingErrors) {
    return text;
  }
}
