package io.raftlessons.snapshots;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.UnknownCommandException;
import io.raftlessons.snapshots.ManualCluster.Lines;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the advice of docs/embed/new-versions.md on a command that no version understands. */
class UpgradeAdviceTest {
  private static final List<String> IDS = List.of("s1", "s2", "s3");

  /**
   * Records the commands that it knows.
   *
   * @param invalidIndex the index of an unknown command that does not stop the server; 0 if none
   */
  private record Version(Lines lines, long invalidIndex) implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream().map(this::execute).toList();
    }

    private byte[] execute(Command command) {
      if (new String(command.data(), UTF_8).startsWith("command")) {
        return lines.apply(List.of(command)).get(0);
      }
      if (command.index() == invalidIndex) {
        return "invalid".getBytes(UTF_8);
      }
      throw new UnknownCommandException(command);
    }

    @Override
    public Snapshot snapshot() {
      return lines.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      lines.restore(snapshot);
    }
  }

  private static void restartAll(ManualCluster group, long invalidIndex) throws IOException {
    for (String id : IDS) {
      group.machines.put(id, new Lines());
      group.start(id, new Version(group.machine(id), invalidIndex));
    }
    group.run(1_000);
  }

  @Test
  void versionThatRejectsTheCommandAtItsIndexLetsTheGroupContinue() throws IOException {
    ManualCluster group = ManualCluster.running(3);
    restartAll(group, 0);
    group.write(1, 1);
    Raft leader = group.leader();
    long index = leader.indexes().commitIndex() + 1;
    leader.submit("typing error".getBytes(UTF_8), Duration.ZERO);
    group.run(1_000);
    assertThat(leader.failure()).get().asString().contains("at index " + index);

    restartAll(group, index);
    group.write(2, 2);
    group.run(200);

    assertThat(IDS).map(group::text).containsOnly("command 1\ncommand 2\n");
  }
}
