package io.raftlessons.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.replication.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class UpgradeCheckTest {
  /** Adds a fixed step for each command. Versions differ in the step and in their formats. */
  private static final class Sum implements StateMachine {
    private final int step;
    private final int written;
    private final Set<Integer> readable;
    private long sum;

    Sum(int step, int written, Set<Integer> readable) {
      this.step = step;
      this.written = written;
      this.readable = readable;
    }

    @Override
    public List<byte[]> apply(List<Command> batch) {
      sum += (long) step * batch.size();
      return Collections.nCopies(batch.size(), new byte[0]);
    }

    @Override
    public Snapshot snapshot() {
      long then = sum;
      return Snapshot.ofData(
          out -> {
            out.write(written);
            out.writeLong(then);
          });
    }

    @Override
    public void restore(InputStream in) throws IOException {
      if (!readable.contains(in.read())) {
        throw new IOException("unknown format");
      }
      sum = new DataInputStream(in).readLong();
    }
  }

  private final StateMachineCheck<Sum> old = version(1, 1, Set.of(1));

  @Test
  @Tag("slow")
  @Tag("release")
  void versionThatOnlyReadsAnotherFormatPasses() {
    old.upgradeTo(version(1, 1, Set.of(1, 2))).run();
  }

  @Test
  void changedMeaningIsReportedWithOneCommand() {
    assertThatThrownBy(old.upgradeTo(version(2, 1, Set.of(1)))::run)
        .hasMessageContainingAll("In the next version", "another meaning", "Commands (1)");
  }

  @Test
  void versionThatCannotReadOldSnapshotsFails() {
    assertThatThrownBy(old.upgradeTo(version(1, 2, Set.of(2)))::run)
        .hasMessageContaining("must still read the old format");
  }

  @Test
  void versionThatWritesItsNewFormatAtOnceFails() {
    assertThatThrownBy(old.upgradeTo(version(1, 2, Set.of(1, 2)))::run)
        .hasMessageContaining("must write the old format");
  }

  @Test
  void stateFunctionOfOnlyOneVersionIsRefused() {
    var next = StateMachineCheck.of(() -> new Sum(1, 1, Set.of(1)), random -> new byte[0]);
    assertThatIllegalArgumentException().isThrownBy(old.upgradeTo(next)::run);
  }

  private static StateMachineCheck<Sum> version(int step, int written, Set<Integer> readable) {
    return StateMachineCheck.of(() -> new Sum(step, written, readable), r -> "add".getBytes(UTF_8))
        .state(machine -> machine.sum);
  }
}
