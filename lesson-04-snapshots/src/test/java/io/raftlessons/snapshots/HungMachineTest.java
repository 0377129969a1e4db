package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.Role;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests {@link HungMachineTransfer}. A call hangs by running the group until the call returns. */
class HungMachineTest {
  private static final byte[] COMMAND = new byte[1];

  private final ManualCluster group;
  private final Raft leader;
  private final String second;
  private final String third;

  HungMachineTest() throws IOException {
    group = ManualCluster.running(3);
    leader = group.leader();
    List<String> others =
        group.rafts.keySet().stream().filter(id -> !id.equals(leader.id())).toList();
    second = others.getFirst();
    third = others.getLast();
  }

  /** Runs a part of the test inside a query of the leader, whose machine gets no other call. */
  private void whileQueryHangs(Runnable test) {
    group.await(
        leader.read(
            () -> {
              group.slowMachines.add(leader.id());
              test.run();
              group.slowMachines.remove(leader.id());
              return "done";
            }));
  }

  private void commit() {
    leader.apply(COMMAND);
    group.run(200);
  }

  @Test
  void leaderHandsOverAfterTenSecondsToTheVoterThatHasAppliedMore() {
    whileQueryHangs(
        () -> {
          group.slowMachines.add(third);
          commit();
          group.run(9_700);
          assertThat(group.leader()).isSameAs(leader);
          group.run(300);
          assertThat(group.leader().id()).isEqualTo(second);
          group.write(1, 3);
        });
  }

  @Test
  void leaderStaysUntilAVoterHasAppliedMore() {
    whileQueryHangs(
        () -> {
          group.slowMachines.addAll(List.of(second, third));
          commit();
          group.run(15_000);
          assertThat(group.leader()).isSameAs(leader);
          group.slowMachines.remove(third);
          group.run(300);
          assertThat(group.leader().id()).isEqualTo(third);
        });
  }

  @Test
  void voterThatSendsNoAppliedIndexIsNotChosen() {
    group.altered = HungMachineTest::withoutAppliedIndex;
    whileQueryHangs(
        () -> {
          commit();
          group.run(15_000);
          assertThat(group.leader()).isSameAs(leader);
        });
  }

  private static Envelope withoutAppliedIndex(Envelope message) {
    Envelope.Builder altered = message.toBuilder();
    if (message.hasAppendEntriesReply()) {
      altered.getAppendEntriesReplyBuilder().clearAppliedIndex();
    }
    return altered.build();
  }

  @Test
  void voterThatHasDiedIsNotChosenAlthoughItHasAppliedMost() {
    whileQueryHangs(
        () -> {
          commit();
          group.slowMachines.add(third);
          commit();
          group.cutOff.add(second);
          group.run(10_000);
          assertThat(group.leader().id()).isEqualTo(third);
        });
  }

  @Test
  void nonvoterIsNotChosenAlthoughItHasAppliedMost() {
    group.await(leader.demoteVoter(second, 0, Duration.ZERO));
    whileQueryHangs(
        () -> {
          commit();
          group.slowMachines.add(third);
          commit();
          group.run(10_000);
          assertThat(group.leader().id()).isEqualTo(third);
        });
  }

  @Test
  void leaderTriesOnceForEachCall() {
    group.lost = Envelope::hasTimeoutNow;
    whileQueryHangs(
        () -> {
          commit();
          group.run(11_000);
          group.lost = _ -> false;
          group.run(15_000);
          assertThat(group.leader()).isSameAs(leader);
        });
    whileQueryHangs(
        () -> {
          commit();
          group.run(10_000);
          assertThat(group.leader()).isNotSameAs(leader);
        });
  }

  @Test
  void serverThatIsElectedAgainDuringItsCallHandsOverAgain() {
    whileQueryHangs(
        () -> {
          commit();
          group.run(10_000);
          long term = leader.status().term();
          group.await(group.leader().leadershipTransferToServer(leader.id()));
          group.run(5_000);
          assertThat(group.leader()).isNotSameAs(leader);
          assertThat(leader.status().term()).isEqualTo(term + 2);
        });
  }

  /** Restarts the second server with another state machine, and makes it the leader. */
  private Raft leadWith(StateMachine machine) throws IOException {
    group.kill(second);
    Raft restarted = group.start(second, machine);
    group.run(1_000);
    group.await(leader.leadershipTransferToServer(second));
    group.run(100);
    group.write(1, 1);
    return restarted;
  }

  /** Lets a leader take a view and commit a command, but keeps the view from being written. */
  private void stallSnapshot(Raft writer) {
    writer.snapshot();
    group.host(writer.id()).loop("snapshot").run();
    group.busyStores.add(writer.id());
    group.run(10);
    writer.apply(COMMAND);
    group.run(10_200);
  }

  @Test
  void viewForWhichTheMachineStandsStillIsAHang() throws IOException {
    Raft writer = leadWith(new PlainMachine(() -> {}));

    stallSnapshot(writer);

    assertThat(group.leader()).isNotSameAs(writer);
    assertThat(writer.metrics().machineCall()).isGreaterThan(Duration.ofSeconds(10));
  }

  @Test
  void frozenViewIsNoHang() {
    stallSnapshot(leader);

    assertThat(group.leader()).isSameAs(leader);
    assertThat(leader.latestSnapshot()).isEmpty();
  }

  @Test
  void longRestoreIsNoHang() throws IOException {
    CompletableFuture<Role> roleAfterRestore = new CompletableFuture<>();
    Raft restoring =
        leadWith(
            new PlainMachine(
                () -> {
                  group.slowMachines.add(second);
                  group.raft(second).apply(COMMAND);
                  group.run(15_000);
                  group.slowMachines.remove(second);
                  roleAfterRestore.complete(group.raft(second).state());
                }));
    try (SnapshotSource backup =
        group.await(restoring.openSnapshot(group.await(restoring.snapshot()).getId()))) {
      group.await(restoring.restore(backup.meta(), backup.stream(), Duration.ZERO));
    }

    assertThat(group.await(roleAfterRestore)).isEqualTo(Role.LEADER);
  }

  /** A state machine whose views are not frozen, and that runs a task in each restore. */
  private record PlainMachine(ManualCluster.Lines lines, Runnable task) implements StateMachine {
    PlainMachine(Runnable task) {
      this(new ManualCluster.Lines(), task);
    }

    @Override
    public List<byte[]> apply(List<Command> batch) {
      return lines.apply(batch);
    }

    @Override
    public Snapshot snapshot() {
      return lines.snapshot()::writeTo;
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      lines.restore(snapshot);
      task.run();
    }
  }
}
