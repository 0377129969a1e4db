package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Standing;
import io.raftlessons.membership.Observation;
import io.raftlessons.replication.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests observers that a program registers after something has happened. */
class LateObserverTest {
  private static final class FailingMachine implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      throw new IllegalStateException("thrown by the test");
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.ofData(out -> {});
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  private final List<Standing.Status> statuses = new ArrayList<>();
  private final List<Observation> observations = new ArrayList<>();
  private final ManualCluster group = ManualCluster.running(1);
  private final Raft raft = group.start("s1", new FailingMachine());

  LateObserverTest() throws IOException {
    group.run(1_000);
  }

  private void observe() {
    raft.observe(statuses::add);
    raft.registerObserver(observations::add);
    group.run(10);
  }

  @Test
  void observersGetEarlierFailureOnce() {
    var unused = raft.apply(new byte[0]);
    group.run(100);
    assertThat(raft.failure()).isPresent();

    observe();
    group.await(raft.shutdown());

    assertThat(statuses).containsExactly(raft.status());
    assertThat(observations)
        .containsExactly(
            new Observation.RaftState(raft.state(), raft.status().term(), raft.failure()));
  }

  @Test
  void observersOfRunningServerGetNoEarlierStatus() {
    observe();
    assertThat(statuses).isEmpty();
    assertThat(observations).isEmpty();
  }
}
