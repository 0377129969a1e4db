package io.raftlessons.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.replication.DurableStateMachine;
import io.raftlessons.replication.ReleasableSnapshot;
import io.raftlessons.replication.StateMachine.Command;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StoredMachineCheckTest {
  enum Mistake {
    NONE,
    OLD_CHECKPOINT,
    TERM_NOT_UPDATED,
    EMPTY_BATCH_IGNORED,
    STATE_NOT_LOADED,
    RESTORE_NOT_STORED,
    RESTORE_NOT_ATOMIC,
    CHECKPOINT_BEFORE_RESTORE
  }

  private final List<Path> directories = new ArrayList<>();
  private int openMachines;
  private int openViews;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void restartRevealsMistake(Mistake mistake) {
    assertThatThrownBy(() -> check(mistake))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("a restart");
    assertNothingIsLeft();
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void rightMachinePasses() {
    check(Mistake.NONE);
    assertNothingIsLeft();
  }

  @Test
  void rightMachinePassesWithSnapshotBeforeFirstCommand() {
    var subject =
        new Subject<StoredSum>(path -> new StoredSum(path, Mistake.NONE), true, null, null);
    var trial = new Trial(subject, List.of(new Command(1, 0, new byte[] {1})), 0);
    assertThat(Variation.RESTART_AFTER_RESTORE.check(trial)).isEmpty();
  }

  private void check(Mistake mistake) {
    StateMachineCheck.ofStored(
            directory -> new StoredSum(directory, mistake),
            random -> new byte[] {(byte) random.nextInt()})
        .commands(20)
        .run();
  }

  private void assertNothingIsLeft() {
    assertThat(openMachines).isZero();
    assertThat(openViews).isZero();
    assertThat(directories).isNotEmpty().noneMatch(Files::exists);
  }

  /** Adds up its commands, and writes the last stored sum to a file when it is closed. */
  private final class StoredSum implements DurableStateMachine, AutoCloseable {
    private final Path file;
    private final Mistake mistake;
    private final ByteBuffer stored;
    private long sum;

    StoredSum(Path directory, Mistake mistake) throws IOException {
      this.mistake = mistake;
      file = directory.resolve("sum");
      stored = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[32]);
      sum = mistake == Mistake.STATE_NOT_LOADED ? 0 : stored.getLong(0);
      directories.add(directory);
      openMachines++;
    }

    private void store(Checkpoint at) {
      boolean keepsTerm =
          mistake == Mistake.TERM_NOT_UPDATED && at.index() > 0 && checkpoint().index() > 0;
      long term = keepsTerm ? checkpoint().term() : at.term();
      stored.clear().putLong(sum).putLong(at.index()).putLong(term).putLong(at.directoryId());
    }

    @Override
    public Checkpoint checkpoint() {
      long index = stored.getLong(8);
      return index == 0
          ? Checkpoint.NONE
          : new Checkpoint(index, stored.getLong(16), stored.getLong(24));
    }

    @Override
    public List<byte[]> apply(List<Command> batch, Checkpoint at) {
      List<byte[]> results = new ArrayList<>();
      for (Command command : batch) {
        sum += command.data()[0];
        results.add(Long.toString(sum).getBytes(UTF_8));
      }
      if (mistake != Mistake.EMPTY_BATCH_IGNORED || !batch.isEmpty()) {
        store(mistake == Mistake.OLD_CHECKPOINT ? checkpoint() : at);
      }
      return results;
    }

    @Override
    public Snapshot snapshot() {
      long value = sum;
      openViews++;
      return new ReleasableSnapshot() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          try (var data = new DataOutputStream(out)) {
            data.writeLong(value);
          }
        }

        @Override
        public void release() {
          openViews--;
        }
      };
    }

    @Override
    public void restore(InputStream snapshot, Checkpoint at) throws IOException {
      sum = 0;
      store(
          switch (mistake) {
            case RESTORE_NOT_ATOMIC -> checkpoint();
            case CHECKPOINT_BEFORE_RESTORE -> at;
            default -> Checkpoint.RESTORING;
          });
      sum = new DataInputStream(snapshot).readLong();
      if (mistake != Mistake.RESTORE_NOT_STORED) {
        store(at);
      }
    }

    @Override
    public void close() throws IOException {
      Files.write(file, stored.array());
      openMachines--;
    }
  }
}
