package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.StateMachine.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotTrialTest {
  private static final Snapshot UNCLOSED = out -> out.write(1);

  private record Machine(Snapshot snapshot) implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  @Test
  void openRefusesAnUnclosedViewBeforeItWritesAnything(@TempDir Path directory) {
    RaftBuilder builder = Raft.builder(RaftConfig.defaults("s1")).bootstrap();
    assertThatThrownBy(() -> builder.open(directory, new Machine(UNCLOSED)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(Machine.class.getName(), "outermost");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void createRefusesAnUnclosedViewBeforeItChangesAStore() throws IOException {
    ManualCluster group = ManualCluster.running(1);
    var before = group.stores("s1").stable.load();
    assertThatThrownBy(() -> group.start("s1", new Machine(UNCLOSED)))
        .hasMessageContaining("outermost");
    assertThat(group.stores("s1").stable.load()).isEqualTo(before);
  }

  @Test
  void exceptionInTheTrialDoesNotPreventTheStart() throws IOException {
    ManualCluster group = ManualCluster.running(1);
    Snapshot failing =
        out -> {
          throw new NoClassDefFoundError("on purpose");
        };
    group.start("s1", new Machine(failing));
    group.run(1_000);
    assertThat(group.await(group.leader().apply(new byte[] {7})).result()).containsExactly(7);
  }
}
