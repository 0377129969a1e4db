package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.DurableStateMachine.Checkpoint;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.wire.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the advice of docs/embed/backups.md, which shows parts of this class. */
class BackupAdviceTest {
  private static final List<String> SERVERS = List.of("s1", "s2", "s3");

  /** Counts its commands. */
  private static class Counter implements StateMachine {
    long count;

    @Override
    public List<byte[]> apply(List<Command> batch) {
      count += batch.size();
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
      return Snapshot.ofData(out -> out.write(state));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      count = new DataInputStream(snapshot).readLong();
    }
  }

  /** Reads the intact backup in place of the damaged one. */
  private static final class RescueCounter extends Counter {
    private final Path damagedBackup;
    private final Path intactBackup;

    RescueCounter(Path damagedBackup, Path intactBackup) {
      this.damagedBackup = damagedBackup;
      this.intactBackup = intactBackup;
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      byte[] content = snapshot.readAllBytes();
      if (Arrays.equals(content, Files.readAllBytes(damagedBackup.resolve("content")))) {
        content = Files.readAllBytes(intactBackup.resolve("content"));
      }
      super.restore(new ByteArrayInputStream(content));
    }
  }

  private final Map<String, Counter> counters = new TreeMap<>();
  private Path intactBackup;
  private Path damagedBackup;
  private ManualCluster group;

  @BeforeEach
  void writeBackups(@TempDir Path directory) throws IOException {
    byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(100).array();
    intactBackup = Files.createDirectory(directory.resolve("intact"));
    damagedBackup = Files.createDirectory(directory.resolve("damaged"));
    Files.write(intactBackup.resolve("content"), state);
    Files.write(damagedBackup.resolve("content"), Arrays.copyOf(state, 5));
  }

  private static Counter tryBackup(Path backup) throws IOException {
    Counter trial = new Counter();
    try (InputStream content = Files.newInputStream(backup.resolve("content"))) {
      trial.restore(content);
    }
    return trial;
  }

  @Test
  void trialOnNewMachineFindsBackupThatIsCutOff() throws IOException {
    assertThat(tryBackup(intactBackup).count).isEqualTo(100);
    assertThatThrownBy(() -> tryBackup(damagedBackup)).isInstanceOf(EOFException.class);
  }

  @Test
  void durableMachineIsTriedWithMadeUpCheckpoint() throws IOException {
    StoredLines trial = new StoredLines();
    trial.restore(new ByteArrayInputStream(new byte[] {'a'}), new Checkpoint(1, 1, 1));
    assertThat(trial.text()).isEqualTo("a");
  }

  @Test
  void stoppedGroupContinuesFromIntactBackupAndReturnsToItsUsualProgram() throws IOException {
    group = ManualCluster.running(3);
    restartAll(Counter::new);
    group.write(1, 3);
    // This server misses the restore, so it still has the older state when the rescue begins.
    group.cutOff.add(group.follower());
    String leader = group.leader().id();
    assertThatThrownBy(() -> restore(damagedBackup)).hasMessageContaining("backups.md");
    assertThatThrownBy(() -> group.start(leader, new Counter()))
        .isInstanceOf(EOFException.class)
        .hasMessageContaining("backups.md");
    group.cutOff.clear();

    restartAll(() -> new RescueCounter(damagedBackup, intactBackup));
    assertThat(counts()).containsExactly(100L, 100L, 100L);
    for (Raft raft : group.rafts.values()) {
      group.await(raft.snapshot());
    }
    group.write(4, 4);

    restartAll(Counter::new);
    assertThat(counts()).containsExactly(101L, 101L, 101L);
  }

  private void restore(Path backup) throws IOException {
    byte[] content = Files.readAllBytes(backup.resolve("content"));
    SnapshotChecksum checksum = new SnapshotChecksum();
    checksum.update(ByteBuffer.wrap(content));
    SnapshotMeta meta =
        SnapshotMeta.newBuilder().setSize(content.length).setChecksum(checksum.value()).build();
    group.await(group.leader().restore(meta, new ByteArrayInputStream(content), Duration.ZERO));
  }

  private void restartAll(Supplier<Counter> program) throws IOException {
    for (String id : SERVERS) {
      counters.put(id, program.get());
      group.start(id, counters.get(id));
    }
    group.run(2_000);
  }

  /** Returns the result of a linearizable read on each server. */
  private List<Long> counts() {
    List<Long> counts = new ArrayList<>();
    for (String id : SERVERS) {
      Counter counter = counters.get(id);
      counts.add(group.await(group.raft(id).read(ReadLevel.LINEARIZABLE, () -> counter.count)));
    }
    return counts;
  }
}
