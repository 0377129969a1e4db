package io.raftlessons.course;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  /** Texts for which the best match of a statistical detector is wrong in some encoding. */
  private static final List<String> MISLEADING =
      List.of(
          "Jos\u00E9",
          "data = /home/S\u00F8ren/raft\n",
          "The leader sends the entries of the term to the others, and then it waits (\u00A75.3).");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {"UTF-8", "windows-1252", "UTF-16", "UTF-16LE", "UTF-16BE", "x-UTF-32LE-BOM"})
  void shortTextIsReadAndWrittenBackUnchanged(String charset) throws IOException {
    for (String text : MISLEADING) {
      byte[] bytes = text.getBytes(Charset.forName(charset));
      Path file = Files.write(directory.resolve("file"), bytes);
      assertThat(TextFile.readString(file)).isEqualTo(text);
      TextFile.read(file).write(file, text);
      assertThat(file).hasBinaryContent(bytes);
    }
  }

  @Test
  void emptyFileGetsUtf8() throws IOException {
    Path file = Files.createFile(directory.resolve("file"));
    TextFile.read(file).write(file, "\u00A75.3");
    assertThat(Files.readString(file)).isEqualTo("\u00A75.3");
  }

  /** The first file has Russian in Windows-1251, and the second has Latin-1 after a UTF-8 mark. */
  @ParameterizedTest
  @ValueSource(strings = {"// \u00EB\u00E8\u00E4\u00E5\u00F0", "\u00EF\u00BB\u00BF// J\u00FCrgen"})
  void fileStaysUnchangedIfWritingWouldChangeItsCharacters(String latin1) throws IOException {
    byte[] bytes = latin1.getBytes(ISO_8859_1);
    Path file = Files.write(directory.resolve("file"), bytes);
    TextFile saved = TextFile.read(file);
    assertThat(saved.text()).startsWith("// ");
    assertThatThrownBy(() -> saved.write(file, saved.text() + " \u2192"))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("Save it as UTF-8");
    assertThat(file).hasBinaryContent(bytes);
  }
}
