package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.membership.ReadLevel;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.RaftException;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.testing.SimulatedGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Tests a job that writes on the leader. docs/embed/library.md shows parts of this class. */
class LeaderJobAdviceTest {
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final long OLD_PRICE = 10;
  private static final long NEW_PRICE = 20;

  private static final class Price implements StateMachine {
    long cents;

    /** The number of updates that have taken effect. */
    long version;

    static byte[] encode(long version, long cents) {
      return ByteBuffer.allocate(2 * Long.BYTES).putLong(version).putLong(cents).array();
    }

    @Override
    public List<byte[]> apply(List<Command> batch) {
      for (Command command : batch) {
        ByteBuffer fields = ByteBuffer.wrap(command.data());
        update(fields.getLong(), fields.getLong());
      }
      return batch.stream().map(Command::data).toList();
    }

    private void update(long seenVersion, long newCents) {
      if (seenVersion == version) {
        cents = newCents;
        version++;
      }
    }

    @Override
    public Snapshot snapshot() {
      byte[] state = encode(version, cents);
      return Snapshot.ofData(out -> out.write(state));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      ByteBuffer fields = ByteBuffer.wrap(snapshot.readAllBytes());
      version = fields.getLong();
      cents = fields.getLong();
    }
  }

  private final SimulatedGroup<Price> group = new SimulatedGroup<>(1, IDS, id -> new Price());
  private final String first = group.leader();

  /** The work that the job of the first leader has yet to finish. */
  private final Queue<Runnable> paused = new ArrayDeque<>();

  private static CompletableFuture<Applied> refresh(
      Raft raft, Price price, LongSupplier fetchCents, Executor executor) {
    return raft.read(ReadLevel.LINEARIZABLE, () -> price.version, Duration.ofSeconds(10))
        .thenApplyAsync(version -> Price.encode(version, fetchCents.getAsLong()), executor)
        .thenCompose(raft::apply);
  }

  private CompletableFuture<Applied> beginJobAndCutOffItsLeader() {
    var job = refresh(group.raft(first), group.machine(first), () -> OLD_PRICE, paused::add);
    group.run(Duration.ofSeconds(1));
    group.isolate(first);
    return job;
  }

  private void runJobOfSuccessorAndHeal() {
    String next = group.leader();
    group.await(refresh(group.raft(next), group.machine(next), () -> NEW_PRICE, Runnable::run));
    group.heal();
    group.run(Duration.ofSeconds(1));
  }

  private void assertAllHaveNewPrice() {
    group.run(Duration.ofSeconds(2));
    assertThat(IDS).map(id -> group.machine(id).cents).containsOnly(NEW_PRICE);
  }

  @Test
  void writeOfALeaderThatIsCutOffDoesNotReachItsSuccessor() {
    var job = beginJobAndCutOffItsLeader();
    paused.remove().run();
    runJobOfSuccessorAndHeal();

    assertThatThrownBy(job::join).hasCauseInstanceOf(RaftException.LeadershipLost.class);
    assertAllHaveNewPrice();
  }

  @Test
  void oldJobChangesNothingWhenItsServerLeadsAgainOrAfterARestart() {
    var job = beginJobAndCutOffItsLeader();
    runJobOfSuccessorAndHeal();
    group.await(group.raft(first).snapshot());
    group.await(group.raft(group.leader()).leadershipTransferToServer(first));
    assertThat(group.leader()).isEqualTo(first);
    paused.remove().run();
    group.await(job);
    assertAllHaveNewPrice();

    IDS.forEach(group::crash);
    IDS.forEach(group::start);
    assertAllHaveNewPrice();
  }
}
