package io.raftlessons.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftlessons.replication.StateMachine.Snapshot;
import io.raftlessons.wire.Entry;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which views {@link MachineGuard#write} accepts. Small states never fill a buffer. */
class FlushCheckTest {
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
        .hasMessageContainingAll("close()", "log grows");
  }

  @Test
  void smallStateInUnflushedWriterIsRefused() {
    assertRefused(out -> writer(out).write(names(3)));
  }

  @Test
  void largeStateInUnflushedWriterIsRefused() {
    assertRefused(out -> writer(out).write(names(LARGE)));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, LARGE})
  void otherUnflushedBuffersAreRefused(int count) {
    String text = names(count);
    assertRefused(out -> new PrintWriter(writer(out)).print(text));
    assertRefused(out -> new DataOutputStream(new BufferedOutputStream(out)).writeChars(text));
    assertRefused(out -> new PrintStream(new BufferedOutputStream(out), false, UTF_8).print(text));
    assertRefused(out -> new ObjectOutputStream(out).writeChars(text));
    assertRefused(out -> new GZIPOutputStream(out).write(text.getBytes(UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, LARGE})
  void flushOfTheBareStreamDoesNotExcuseAWriter(int count) {
    assertRefused(
        out -> {
          writer(out).write(names(count));
          out.flush();
        });
  }

  @Test
  void closeOfAnInnerBufferDoesNotExcuseTheWriterAroundIt() {
    assertRefused(
        out -> {
          try (OutputStream gzip = new GZIPOutputStream(out)) {
            writer(gzip).write(names(LARGE));
          }
        });
  }

  @Test
  void writerIsRefusedAfterManySmallWritesAndAfterAnEarlierFlush() {
    assertRefused(
        out -> {
          Writer text = writer(out);
          for (int i = 0; i < 10_000; i++) {
            text.write("line\n");
            text.flush();
          }
          text.write(names(1_000));
        });
  }

  @Test
  void writerAboveAStreamThatPassesSingleBytesIsRefusedUnlessFlushed() throws IOException {
    String text = names(LARGE);
    assertRefused(out -> writer(new FilterOutputStream(out)).write(text));
    assertThat(written(out -> writer(new FilterOutputStream(out)).append(text).flush()))
        .hasSize(text.length());
  }

  @Test
  void refusalSaysThatOwnStreamsMustPassOnTheClose() {
    Snapshot view =
        out ->
            new GZIPOutputStream(
                    new DataOutputStream(out) {
                      @Override
                      public void close() {}
                    })
                .close();
    assertThatThrownBy(() -> written(view)).hasMessageContaining("must pass that call on");
  }

  @Test
  void unflushedWriterInsideAFactoryIsRefused() {
    assertRefused(Snapshot.ofData(out -> writer(out).write(names(LARGE))));
  }

  @Test
  void emptyStateNeedsACloseOrAFactory() throws IOException {
    assertRefused(out -> {});
    assertThat(written(OutputStream::close)).isEmpty();
    assertThat(written(out -> writer(out).flush())).isEmpty();
    assertThat(written(Snapshot.ofText(out -> {}))).isEmpty();
    assertThat(written(Snapshot.ofData(out -> {}))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, LARGE})
  void wholeSnapshotsPass(int count) throws IOException {
    String text = names(count);
    List<Snapshot> views =
        List.of(
            out -> out.write(text.getBytes(UTF_8)),
            out -> writer(new BufferedOutputStream(out)).append(text).flush(),
            out -> writer(out).append(text).close(),
            Snapshot.ofText(out -> out.write(text)),
            Snapshot.ofData(out -> out.writeBytes(text)));
    for (Snapshot view : views) {
      assertThat(written(view)).asString(UTF_8).isEqualTo(text);
    }
    byte[] zipped = written(out -> writer(new GZIPOutputStream(out)).append(text).close());
    assertThat(new GZIPInputStream(new ByteArrayInputStream(zipped))).hasContent(text);
  }

  @Test
  void streamsWithoutABufferNeedNoFlush() throws IOException {
    String text = names(LARGE);
    assertThat(written(out -> new DataOutputStream(out).writeBytes(text))).hasSize(text.length());
    assertThat(written(out -> new PrintStream(out, false, UTF_8).print(text)))
        .hasSize(text.length());
  }

  @ParameterizedTest
  @ValueSource(ints = {3, LARGE})
  void propertiesAndProtobufFlushTheirOwnBuffers(int count) throws IOException {
    Properties properties = new Properties();
    properties.setProperty("names", names(count));
    Properties loaded = new Properties();
    loaded.load(new ByteArrayInputStream(written(out -> properties.store(out, null))));
    assertThat(loaded).isEqualTo(properties);

    Entry message = Entry.newBuilder().setData(ByteString.copyFromUtf8(names(count))).build();
    assertThat(Entry.parseFrom(written(message::writeTo))).isEqualTo(message);
    assertThat(
            Entry.parseDelimitedFrom(new ByteArrayInputStream(written(message::writeDelimitedTo))))
        .isEqualTo(message);
  }

  @Test
  void emptyProtobufMessageNeedsAFactory() throws IOException {
    assertRefused(Entry.getDefaultInstance()::writeTo);
    assertThat(written(Snapshot.ofData(Entry.getDefaultInstance()::writeTo))).isEmpty();
  }

  @Test
  void textThatUtf8CannotEncodeFailsTheSnapshot() {
    assertThatThrownBy(() -> written(Snapshot.ofText(out -> out.write("Ada \ud83d"))))
        .isInstanceOf(CharacterCodingException.class);
  }

  @Test
  void millionsOfCallsCauseFewStackWalksAndNoRefusal() {
    AtomicInteger walks = new AtomicInteger();
    FlushCheck check =
        new FlushCheck(
            () -> {
              walks.incrementAndGet();
              return Optional.of(List.of("Writer"));
            });
    for (int i = 0; i < 1 << 20; i++) {
      check.wroteArray(10);
      check.wroteArray(8192);
      check.flushed();
    }
    assertThat(walks).hasValueLessThan(1_500);
    assertThatCode(check::requireComplete).doesNotThrowAnyException();
  }

  @Test
  void millionsOfSingleBytesCauseFewStackWalks() {
    AtomicInteger walks = new AtomicInteger();
    FlushCheck check =
        new FlushCheck(
            () -> {
              walks.incrementAndGet();
              return Optional.of(List.of());
            });
    for (int i = 0; i < 1 << 24; i++) {
      check.wroteByte();
    }
    assertThat(walks).hasValueBetween(1, 500);
  }

  @Test
  void withoutStackWalkerOnlyAStreamThatWasNeverCalledIsRefused() {
    FlushCheck check = new FlushCheck(Optional::empty);
    assertThatThrownBy(check::requireComplete).hasMessageContaining("has written nothing");
    check.wroteArray(8192);
    assertThatCode(check::requireComplete).doesNotThrowAnyException();
  }
}
