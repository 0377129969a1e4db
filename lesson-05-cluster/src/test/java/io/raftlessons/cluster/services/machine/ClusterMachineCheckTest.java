package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.StateMachine.Snapshot;
import io.raftlessons.replication.keyvalue.Histories;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.testing.StateMachineCheck;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link StateMachineCheck} on the state of a node. */
@Tag("slow")
class ClusterMachineCheckTest {
  private static final KeyValuePartitions.Division DIVISION = new KeyValuePartitions.Division(1, 1);
  private static final int COMMANDS = 100;

  @Test
  void keysOfTheRaftGroupPassTheCheck() {
    StateMachineCheck.ofLogs(ClusterMachineCheckTest::newMachine, Histories::random)
        .commands(COMMANDS)
        .run();
  }

  @Test
  void registeredServicesPassTheCheck() {
    StateMachineCheck.ofLogs(
            ClusterMachineCheckTest::newMachine, ClusterMachineCheckTest::serviceLog)
        .commands(COMMANDS)
        .run();
  }

  @Test
  void builtInServicesOfAPartitionPassTheCheck() {
    StateMachineCheck.of(OnePartition::new, random -> new byte[] {(byte) random.nextInt(30)})
        .commands(COMMANDS)
        .run();
  }

  private static ClusterMachine newMachine() {
    return new ClusterMachine(
        DIVISION, KeyValueMachine.Limits.defaults(), Replica.SMALL, ReferenceSuspensionRules::new);
  }

  private static List<Command> serviceLog(Random random, int length) {
    List<Command> log = new ArrayList<>();
    for (Replica.LogEntry entry : new RandomHistory(random.nextLong()).play(length).log) {
      log.add(new Command(log.size() + 1, entry.time(), ServiceCommands.encode(entry.command())));
    }
    return log;
  }

  /** Adds 1 to a number in partition 0 for each command, whose byte is the idempotency key. */
  private static final class OnePartition implements StateMachine {
    private static final Room ROOM =
        Room.newBuilder().setRetention(60_000).setReplyBytes(2_000).build();

    private ClusterMachine machine = newMachine();

    OnePartition() {
      var chain = KeyValueCommands.put(KeyValuePartitions.chainKey(DIVISION.cluster(), 0), "{}");
      machine.apply(
          List.of(
              new Command(1, 1, KeyValueCommands.openSession()),
              new Command(2, 1, KeyValueCommands.inSession(chain, 1, 1, 1))));
    }

    @Override
    public List<byte[]> apply(List<Command> batch) {
      List<byte[]> results = new ArrayList<>();
      for (Command command : batch) {
        long session =
            KeyValueCommands.reply(append(command, KeyValueCommands.openSession())).getNumber();
        var request =
            KeyValueCommands.withIdempotencyKey(
                KeyValueCommands.add("S/a", 1), "S/add/k" + command.data()[0] + " a");
        results.add(append(command, KeyValueCommands.inSession(request, session, 1, 1)));
      }
      return results;
    }

    private byte[] append(Command command, byte[] data) {
      return machine
          .apply(0, new Command(machine.keys().next(0), command.timeMillis(), data), ROOM)
          .orElseThrow();
    }

    @Override
    public Snapshot snapshot() {
      return machine.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      // A used machine would keep a partition that is ahead of the snapshot, by design.
      machine = newMachine();
      machine.restore(snapshot);
    }
  }
}
