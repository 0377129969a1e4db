package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.wire.Due;
import io.raftlessons.cluster.services.wire.Kill;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.testing.StateMachineCheck;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@link StateMachineCheck} on registered services in partitions that call each other. The
 * check has one log, so each command carries the number of its place as its extension.
 */
@Tag("slow")
class PartitionedServicesCheckTest {
  private static final int PARTITIONS = 2;
  private static final long CLUSTER = 1;

  /** The number of generated records that receive a message of another partition. */
  private int receives;

  @Test
  void registeredServicesInPartitionsPassTheCheck() {
    StateMachineCheck.ofLogs(Node::new, this::randomLog).state(Node::services).commands(200).run();
    assertThat(receives).isPositive();
  }

  private static Room roomAt(long time) {
    return RuleLevel.LATEST
        .writeTo(Room.newBuilder())
        .setQuorumTime(time)
        .setRetention(2_000)
        .setOutputBytes(10_000)
        .setPinnedBytes(5_000)
        .build();
  }

  private List<Command> randomLog(Random random, int length) {
    LocalPartitions leader = new LocalPartitions(CLUSTER, PARTITIONS, Replica.SMALL);
    leader.room.mergeFrom(roomAt(leader.time));
    leader.register(Replica.deployment("dp_1"));
    while (leader.commands() < length) {
      leader.time += random.nextInt(100);
      leader.room.mergeFrom(roomAt(leader.time));
      step(leader, random);
    }
    List<Command> log = new ArrayList<>();
    for (LocalPartitions.Logged record : leader.log) {
      byte[] place = {(byte) record.place().number()};
      log.add(
          new Command(
              log.size() + 1, record.time(), ServiceCommands.encode(record.command()), place));
    }
    return log;
  }

  private void step(LocalPartitions leader, Random random) {
    List<Invocation> running = leader.running();
    Supplier<String> anyId = () -> running.get(random.nextInt(running.size())).id();
    Place place = Place.of(random.nextInt(PARTITIONS));
    ServiceCommand.Builder command = ServiceCommand.newBuilder();
    int completion = 2 * leader.commands();
    switch (running.isEmpty() ? 0 : random.nextInt(16)) {
      case 0, 1 -> {
        String key = random.nextBoolean() ? "" : "key " + random.nextInt(4);
        leader.invoke(RandomHistory.anyTarget(random), key, "input");
      }
      case 2, 3 -> receives += leader.receive(place) ? 1 : 0;
      case 4 -> leader.apply(place, command.setEpoch(1).setDue(Due.getDefaultInstance()));
      case 5 -> leader.apply(place, command.setKill(Kill.newBuilder().setId(anyId.get())));
      case 6, 7, 8 -> leader.says(anyId.get(), output("output " + completion), END);
      default -> {
        String id = anyId.get();
        Frame frame = RandomHistory.command(random, completion, leader.time, anyId);
        if (random.nextInt(4) == 0) {
          leader.says(id, frame, suspension(completion));
        } else {
          leader.says(id, frame);
        }
      }
    }
  }

  /** Passes each command to its place in the machine of a node. */
  private static final class Node implements StateMachine {
    private ClusterMachine machine = withOpenPartitions();
    private long lastIndex;

    private static ClusterMachine withOpenPartitions() {
      var machine =
          new ClusterMachine(
              new KeyValuePartitions.Division(PARTITIONS, CLUSTER),
              KeyValueMachine.Limits.defaults(),
              Replica.SMALL,
              ReferenceSuspensionRules::new);
      machine.apply(List.of(new Command(1, 1, KeyValueCommands.openSession())));
      for (int partition = 0; partition < PARTITIONS; partition++) {
        var chain = KeyValueCommands.put(KeyValuePartitions.chainKey(CLUSTER, partition), "{}");
        byte[] data = KeyValueCommands.inSession(chain, 1, partition + 1, partition + 1);
        machine.apply(List.of(new Command(partition + 2, 1, data)));
      }
      return machine;
    }

    /** Returns the state of the services, whose encoding is equal for equal states. */
    byte[] services() throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ServiceSnapshots.write(machine.services().states(), out);
      return out.toByteArray();
    }

    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream().map(this::applyAtPlace).toList();
    }

    private byte[] applyAtPlace(Command command) {
      lastIndex = command.index();
      Place place = new Place(command.extensions()[0]);
      if (place.isGroup()) {
        return machine.apply(List.of(command)).get(0);
      }
      long time = command.timeMillis();
      Command record = new Command(machine.keys().next(place.partition()), time, command.data());
      // A record waits only in a shrunk log, which may lack the sender of a message.
      return machine.apply(place.partition(), record, roomAt(time)).orElse(new byte[0]);
    }

    @Override
    public Snapshot snapshot() {
      long index = lastIndex;
      Snapshot view = machine.snapshot();
      return Snapshot.frozen(
          out -> {
            new DataOutputStream(out).writeLong(index);
            view.writeTo(out);
          });
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      long index = new DataInputStream(snapshot).readLong();
      if (index < lastIndex) {
        // By design, a used machine keeps the partitions that are ahead of the snapshot.
        machine = withOpenPartitions();
      }
      machine.restore(snapshot);
      lastIndex = index;
    }
  }
}
