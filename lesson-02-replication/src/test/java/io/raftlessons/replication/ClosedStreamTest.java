package io.raftlessons.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.replication.StateMachine.Snapshot;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which views {@link MachineGuard#write} accepts. Small states never fill a buffer. */
class ClosedStreamTest {
  private static final int LARGE = 20_000;

  private static String names(int count) {
    return new Random(1).longs(count).mapToObj(id -> id + "\n").collect(Collectors.joining());
  }

  private static Writer writer(OutputStream out) {
    return new OutputStreamWriter(out, UTF_8);
  }

  private static byte[] written(Snapshot view) throws IOException {
    ByteArrayOutputStream sink = new ByteArrayOutputStream();
    MachineGuard.write(view, sink, () -> false);
    return sink.toByteArray();
  }

  private static void assertRefused(Snapshot view) {
    assertThatThrownBy(() -> written(view))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("outermost", "try-with-resources")
        .hasMessageNotContaining("out.close()");
  }

  @Test
  void largeStateInUnclosedWriterIsRefused() {
    assertRefused(out -> writer(out).write(names(LARGE)));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, LARGE})
  void viewThatDoesNotCloseIsRefusedWhateverItsSize(int count) {
    byte[] bytes = names(count).getBytes(UTF_8);
    assertRefused(out -> out.write(bytes));
    assertRefused(out -> writer(out).append(names(count)).flush());
    assertRefused(
        out -> {
          out.write(1);
          new BufferedOutputStream(out).write(bytes);
        });
    assertRefused(
        out -> {
          var gzip = new GZIPOutputStream(out);
          gzip.write(bytes);
          gzip.flush();
        });
  }

  @Test
  void writeAfterACloseNeedsAnotherClose() throws IOException {
    Snapshot twoParts =
        out -> {
          writer(out).append("a").close();
          writer(out).append("b").close();
        };
    assertThat(written(twoParts)).asString(UTF_8).isEqualTo("ab");
    assertRefused(
        out -> {
          writer(out).append("a").close();
          writer(out).write(names(LARGE));
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, LARGE})
  void viewsThatCloseOrUseAHelperAreWrittenWhole(int count) throws IOException {
    String text = names(count);
    List<Snapshot> views =
        List.of(
            out -> writer(new BufferedOutputStream(out)).append(text).close(),
            Snapshot.ofText(out -> out.write(text)),
            Snapshot.ofText(out -> out.append(text)),
            Snapshot.frozen(Snapshot.ofData(out -> out.writeBytes(text))));
    for (Snapshot view : views) {
      assertThat(written(view)).asString(UTF_8).isEqualTo(text);
    }
    byte[] zipped = written(out -> writer(new GZIPOutputStream(out)).append(text).close());
    assertThat(new GZIPInputStream(new ByteArrayInputStream(zipped))).hasContent(text);
  }

  @Test
  void helpersGiveOutNothingThatABufferCanWrap() throws IOException {
    written(Snapshot.ofData(out -> assertThat(out).isNotInstanceOf(OutputStream.class)));
    written(Snapshot.ofText(out -> assertThat(out).isNotInstanceOf(Appendable.class)));
  }

  @Test
  void ofDataWritesTheBytesOfADataOutputStream() throws IOException {
    Snapshot.Content<DataOutput> content =
        out -> {
          out.write(1);
          out.write(new byte[] {2, 3});
          out.write(new byte[] {4, 5, 6}, 1, 1);
          out.writeBoolean(true);
          out.writeByte(7);
          out.writeShort(8);
          out.writeChar('ł');
          out.writeInt(9);
          out.writeLong(10);
          out.writeFloat(11);
          out.writeDouble(12);
          out.writeBytes("Ada");
          out.writeChars("Bob");
          out.writeUTF("Łukasz");
        };
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    content.writeTo(new DataOutputStream(expected));
    assertThat(written(Snapshot.ofData(content))).isEqualTo(expected.toByteArray());
  }

  @Test
  void textThatUtf8CannotEncodeFailsTheSnapshot() {
    assertThatThrownBy(() -> written(Snapshot.ofText(out -> out.append("Ada ").append('\ud83d'))))
        .isInstanceOf(CharacterCodingException.class);
  }
}
