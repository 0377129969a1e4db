package io.raftlessons.replication;

import static io.raftlessons.replication.NodeFixture.outcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Gate;
import io.raftlessons.core.ManualHost;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.core.StepObserver;
import io.raftlessons.election.ReferenceElection;
import io.raftlessons.runtime.InmemStableStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests calls that wait for room in the log. The timeout limits only this wait, not the wait for
 * the outcome. The group has one server. Nothing is committed while its disk does not finish a
 * write, and its log has room for two uncommitted commands.
 */
class EnqueueTimeoutTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final int MIB = 1 << 20;

  private final ManualHost host = new ManualHost(new SplittableRandom(1));
  private final List<String> applied = new ArrayList<>();
  private final ReplicationNode node = leader();
  private final CompletableFuture<Applied> first = node.apply(command('a'));
  private final CompletableFuture<Applied> second = node.apply(command('b'));

  private static byte[] command(char name) {
    byte[] command = new byte[100];
    command[0] = (byte) name;
    return command;
  }

  private final class Machine extends TestMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      batch.forEach(c -> applied.add((char) c.data()[0] + "" + c.extensions().length));
      return batch.stream().map(c -> new byte[0]).toList();
    }
  }

  private ReplicationNode leader() {
    RaftConfig config = RaftConfig.defaults("s1");
    ReplicationConfig bounds = new ReplicationConfig(MIB, 100, MIB, 300, 1000, MIB, MIB);
    Electorate alone = Electorate.fixed(List.of("s1"));
    Stored stored;
    try {
      stored = Stored.load(new InmemStableStore(), new InmemLogStore(), MIB, entry -> {});
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    Replication replication =
        ReplicationFixture.FACTORY.create(config, bounds, stored.log(), alone, Gate.OPEN, () -> 1);
    Replica replica =
        new Replica(
            new Replica.Setup(
                config,
                bounds,
                StepObserver.NONE,
                new ReferenceElection(
                    config, stored.log(), alone, Gate.OPEN, new SplittableRandom(1)),
                replication,
                ReplicationFixture.READS.create(replication, alone, Gate.OPEN),
                List.of()),
            stored,
            new Machine(),
            host);
    replica.start();
    ReplicationNode made = new ReplicationNode(replica, 0);
    while (made.state() != Role.LEADER) {
      host.advance(1);
      host.settle();
    }
    return made;
  }

  private void runRaftLoopOnly() {
    host.raft().run();
    host.loop("callbacks").run();
  }

  @Test
  void waitingCommandIsAppendedWhenThereIsRoom() {
    CompletableFuture<Applied> impatient = node.apply(command('x'));
    CompletableFuture<Applied> patient = node.apply(command('c'), SECOND);
    runRaftLoopOnly();
    assertThat(node.indexes().lastLogIndex()).isEqualTo(3);
    host.settle();
    assertThat(outcome(first)).isEqualTo("2 ");
    assertThat(outcome(second)).isEqualTo("3 ");
    assertThat(outcome(impatient)).startsWith("Busy");
    assertThat(outcome(patient)).isEqualTo("4 ");
    assertThat(host.raft().alarms()).as("remaining alarms").isLessThanOrEqualTo(1);
  }

  @Test
  void commandThatWaitsTooLongIsNeverAppended() {
    CompletableFuture<Applied> waiting = node.apply(command('c'), Duration.ofMillis(100));
    host.advance(99);
    host.loop("callbacks").run();
    assertThat(waiting).isNotDone();
    host.advance(1);
    host.settle();
    assertThat(outcome(waiting)).startsWith("EnqueueTimeout");
    assertThat(applied).doesNotContain("c0");
  }

  /** The timeout counts even if it expires while the server is suspended. */
  @Test
  void commandWhoseTimeoutPassedDuringASuspensionIsNotAppended() {
    host.settle();
    CompletableFuture<Applied> late = node.apply(command('c'), Duration.ofNanos(1));
    host.advance(1);
    host.settle();
    assertThat(outcome(late)).startsWith("EnqueueTimeout");
    assertThat(applied).containsExactly("a0", "b0");
  }

  @Test
  void waitingCommandsAreAppendedInOrder() {
    List<CompletableFuture<Applied>> waiting = new ArrayList<>();
    for (char name = 'c'; name <= 'h'; name++) {
      waiting.add(node.apply(command(name), Duration.ZERO));
    }
    CompletableFuture<Applied> barrier = node.barrier(SECOND);
    runRaftLoopOnly();
    CompletableFuture<Applied> small = node.apply(new byte[0]);
    host.settle();
    assertThat(outcome(small))
        .as("a later call cannot overtake the waiting ones")
        .startsWith("Busy");
    assertThat(applied).containsExactly("a0", "b0", "c0", "d0", "e0", "f0", "g0", "h0");
    assertThat(outcome(barrier)).isEqualTo("10 ");
    assertThat(waiting).allMatch(call -> outcome(call).endsWith(" "));
  }

  @Test
  void timeoutDoesNotApplyAfterTheCommandWasAppended() {
    host.settle();
    CompletableFuture<Applied> taken = node.apply(command('c'), Duration.ofMillis(1));
    runRaftLoopOnly();
    host.advance(140);
    host.loop("callbacks").run();
    assertThat(taken).isNotDone();
    host.settle();
    assertThat(outcome(taken)).isEqualTo("4 ");
  }

  /** The disk hangs, so the leader steps down. The waiting command certainly had no effect. */
  @Test
  void waitingCommandFailsWhenTheLeaderStepsDown() {
    CompletableFuture<Applied> waiting = node.apply(command('c'), Duration.ZERO);
    host.advance(3100);
    host.loop("callbacks").run();
    assertThat(node.state()).isNotEqualTo(Role.LEADER);
    assertThat(outcome(waiting)).startsWith("NotLeader");
  }

  @Test
  void waitingCommandFailsWhenTheServerStops() {
    CompletableFuture<Applied> waiting = node.apply(command('c'), Duration.ZERO);
    runRaftLoopOnly();
    node.shutdown();
    host.settle();
    assertThat(outcome(waiting)).startsWith("Shutdown");
  }

  @Test
  void extensionsReachTheMachineAndCountAsBytes() {
    host.settle();
    CompletableFuture<Applied> call = node.applyLog(command('c'), new byte[7], SECOND);
    CompletableFuture<Applied> large = node.applyLog(new byte[900], new byte[101], SECOND);
    host.settle();
    assertThat(outcome(call)).isEqualTo("4 ");
    assertThat(applied).endsWith("c7");
    assertThat(outcome(large)).startsWith("TooLarge");
  }

  @Test
  void negativeTimeoutIsRefused() {
    assertThatThrownBy(() -> node.apply(command('c'), Duration.ofNanos(-1)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
