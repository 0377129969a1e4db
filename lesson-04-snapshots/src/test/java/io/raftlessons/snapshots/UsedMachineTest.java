package io.raftlessons.snapshots;

import static io.raftlessons.snapshots.TcpGroup.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.snapshots.RaftBuilderTest.Count;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a program that passes one state machine to several calls of {@link RaftBuilder#open}. */
@Timeout(60)
class UsedMachineTest {
  @TempDir Path root;

  private Raft open(String directory, StateMachine machine) throws IOException {
    return Raft.builder(RaftConfig.defaults("s1"))
        .bootstrap()
        .open(root.resolve(directory), machine);
  }

  private void writeAndTakeSnapshot(StateMachine machine) throws IOException {
    try (Raft raft = open("data", machine)) {
      raft.submit(new byte[0], SOON).join();
      raft.snapshot().join();
    }
  }

  private void assertRefused(StateMachine machine) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> open("other", machine))
        .withMessageContaining("Create a new state machine");
    assertThat(root.resolve("other")).doesNotExist();
  }

  @Test
  void machineWithCommandOrSnapshotIsRefusedBeforeDirectoryIsCreated() throws IOException {
    Count withCommand = new Count();
    Count withSnapshot = new Count();
    writeAndTakeSnapshot(withCommand);
    open("data", withSnapshot).close();

    assertRefused(withCommand);
    assertRefused(withSnapshot);
    assertRefused(withCommand);
  }

  @Test
  void unchangedMachineIsRefusedOnlyWhileItsServerRuns() throws IOException {
    Count machine = new Count();
    try (Raft raft = open("data", machine)) {
      raft.read(ReadLevel.LINEARIZABLE, () -> machine.count, SOON).join();
      assertRefused(machine);
    }

    writeAndTakeSnapshot(machine);

    assertThat(machine.count).isOne();
  }

  @Test
  void openThatFailedInRestoreCanBeRepeatedWithTheSameMachine() throws IOException {
    writeAndTakeSnapshot(new Count());
    Count count = new Count();
    StateMachine failsOnce =
        new StateMachine() {
          private boolean hasFailed;

          @Override
          public List<byte[]> apply(List<Command> batch) {
            return count.apply(batch);
          }

          @Override
          public Snapshot snapshot() {
            return count.snapshot();
          }

          @Override
          public void restore(InputStream snapshot) throws IOException {
            if (!hasFailed) {
              hasFailed = true;
              throw new IOException("not yet");
            }
            count.restore(snapshot);
          }
        };
    assertThatThrownBy(() -> open("data", failsOnce)).hasMessageContaining("not yet");

    open("data", failsOnce).close();

    assertThat(count.count).isOne();
  }

  @Test
  void usedMachineCanBeCollected() throws IOException {
    Count machine = new Count();
    WeakReference<Count> reference = new WeakReference<>(machine);
    writeAndTakeSnapshot(machine);
    machine = null;

    await()
        .atMost(SOON)
        .until(
            () -> {
              System.gc();
              return reference.refersTo(null);
            });
  }
}
