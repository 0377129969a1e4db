package io.raftlessons.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.replication.StateMachine.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import org.junit.jupiter.api.Test;

/** Tests the streams that {@link MachineGuard} gives to restore and to writeTo. */
class MachineStreamsTest {
  private final IOException diskError = new IOException("the disk has failed");

  private final InputStream failingSource =
      new InputStream() {
        @Override
        public int read() throws IOException {
          throw diskError;
        }
      };

  /** Fails only once, so that nothing but the guard remembers the failure. */
  private final OutputStream failingSink =
      new OutputStream() {
        private boolean hasFailed;

        @Override
        public void write(int oneByte) throws IOException {
          if (!hasFailed) {
            hasFailed = true;
            throw diskError;
          }
        }
      };

  private int calls;

  private interface Reader {
    void read(InputStream snapshot) throws IOException;
  }

  private static void restore(InputStream content, Reader reader) throws IOException {
    StateMachine machine =
        new StateMachine() {
          @Override
          public List<byte[]> apply(List<Command> batch) {
            return List.of();
          }

          @Override
          public Snapshot snapshot() {
            return out -> {};
          }

          @Override
          public void restore(InputStream snapshot) throws IOException {
            reader.read(snapshot);
          }
        };
    MachineGuard.restore(machine, content, () -> false);
  }

  private void assertThatWriteFails(Snapshot view) {
    assertThatThrownBy(() -> MachineGuard.write(view, failingSink, () -> false))
        .isSameAs(diskError);
  }

  @Test
  void failedReadEndsARestoreWithAScannerBeforeItStoresItsState() {
    List<String> stored = new ArrayList<>();
    Reader scans =
        snapshot -> {
          new Scanner(snapshot, UTF_8).forEachRemaining(word -> {});
          stored.add("checkpoint");
        };
    assertThatThrownBy(() -> restore(failingSource, scans)).isSameAs(diskError);
    assertThat(stored).isEmpty();
  }

  @Test
  void failedReadFailsARestoreThatSwallowsEveryException() {
    Reader swallows = snapshot -> catchThrowable(snapshot::read);
    assertThatThrownBy(() -> restore(failingSource, swallows)).isSameAs(diskError);
  }

  @Test
  void smallReadsShareOneReadOfTheStore() throws IOException {
    InputStream counted =
        new ByteArrayInputStream(new byte[4_000]) {
          @Override
          public synchronized int read() {
            calls++;
            return super.read();
          }

          @Override
          public synchronized int read(byte[] bytes, int from, int length) {
            calls++;
            return super.read(bytes, from, length);
          }
        };
    restore(
        counted,
        snapshot -> {
          for (int i = 0; i < 1_000; i++) {
            new DataInputStream(snapshot).readInt();
          }
        });
    assertThat(calls).isOne();
  }

  @Test
  void readsAndSkipsPassTheEndOfTheBufferAndWorkAfterAClose() throws IOException {
    restore(
        new ByteArrayInputStream(new byte[40_002]),
        snapshot -> {
          assertThat(snapshot.read()).isZero();
          assertThat(snapshot.skip(20_000)).isEqualTo(20_000);
          snapshot.close();
          assertThat(snapshot.read()).isZero();
          assertThat(snapshot.read(new byte[30_000])).isEqualTo(20_000);
          assertThat(snapshot.read(new byte[1])).isEqualTo(-1);
        });
  }

  @Test
  void storeNeedNotSupportAvailable() throws IOException {
    InputStream content =
        new FilterInputStream(new ByteArrayInputStream(new byte[30_000])) {
          @Override
          public int available() throws IOException {
            throw new IOException("not supported");
          }
        };
    restore(
        content,
        snapshot -> {
          assertThat(snapshot.read()).isZero();
          assertThat(snapshot.readAllBytes()).hasSize(29_999);
        });
  }

  @Test
  void failedWriteFailsASnapshotThatSwallowsIt() {
    assertThatWriteFails(out -> new PrintStream(out, false, UTF_8).write(new byte[100_000]));
  }

  @Test
  void failedWriteIsCheckedAndIsReportedAlthoughTheViewClosesItsStream() {
    assertThatWriteFails(
        out -> {
          try (DataOutputStream data = new DataOutputStream(out)) {
            assertThatThrownBy(() -> data.write(new byte[100_000])).isSameAs(diskError);
            data.write(1);
          }
        });
  }

  @Test
  void failureOfTheServersOwnFlushFailsTheSnapshot() {
    assertThatWriteFails(
        out -> {
          try (out) {
            out.write(1);
          }
        });
  }

  @Test
  void viewNeedNotFlushTheServersBuffer() throws IOException {
    ByteArrayOutputStream sink = new ByteArrayOutputStream();
    MachineGuard.write(Snapshot.ofData(out -> out.write(7)), sink, () -> false);
    assertThat(sink.toByteArray()).containsExactly(7);
  }
}
