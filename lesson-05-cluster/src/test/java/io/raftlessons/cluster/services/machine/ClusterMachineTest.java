package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.services.wire.Lead;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.UnknownCommandException;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterMachineTest {
  private static final ServiceCommand REGISTER =
      ServiceCommand.newBuilder()
          .setPutDeployment(PutDeployment.newBuilder().setDeployment(Replica.deployment("dp_1")))
          .build();

  private static final ServiceCommand LEAD =
      ServiceCommand.newBuilder().setEpoch(3).setLead(Lead.getDefaultInstance()).build();

  private static final KeyValuePartitions.Division DIVISION = new KeyValuePartitions.Division(2, 1);

  private final ClusterMachine machine = newMachine();
  private long index;

  @Test
  void snapshotHasTheReleasedFormatUntilAServiceIsRegistered() throws IOException {
    KeyValuePartitions released =
        new KeyValuePartitions(DIVISION, new KeyValueMachine(), KeyValueMachine.Limits.defaults());
    for (byte[] data : keyValueCommands()) {
      List<Command> batch = List.of(command(data));
      assertThat(machine.apply(batch).get(0)).isEqualTo(released.apply(batch).get(0));
    }
    apply(LEAD);
    byte[] snapshot = bytes(machine);
    assertThat(snapshot).isEqualTo(bytes(released));

    ClusterMachine restored = newMachine();
    restored.restore(new ByteArrayInputStream(snapshot));
    assertThat(bytes(restored)).isEqualTo(snapshot);
  }

  @Test
  void snapshotWithServicesContainsBothStates() throws IOException {
    for (byte[] data : keyValueCommands()) {
      machine.apply(List.of(command(data)));
    }
    assertThat(apply(REGISTER).getCreated()).isTrue();
    byte[] snapshot = bytes(machine);
    assertThat(snapshot).startsWith(0, 3);

    ClusterMachine restored = newMachine();

    restored.restore(new ByteArrayInputStream(snapshot));
    assertThat(bytes(restored)).isEqualTo(snapshot);
    assertThat(restored.services().at(Place.GROUP).directory().services())
        .containsOnlyKeys("Counter", "Greeter", "Signup");
  }

  @Test
  void damagedSnapshotIsRefusedAndBothStatesAreKept() throws IOException {
    machine.apply(List.of(command(keyValueCommands().get(0))));
    apply(REGISTER);
    byte[] snapshot = bytes(machine);
    for (int length = 0; length < snapshot.length; length++) {
      byte[] truncated = Arrays.copyOf(snapshot, length);
      assertThatThrownBy(() -> machine.restore(new ByteArrayInputStream(truncated)))
          .as("length %s", length)
          .isInstanceOf(IOException.class);
    }
    assertThat(bytes(machine)).isEqualTo(snapshot);
  }

  @Test
  void snapshotOfFormat1CanBeRead() throws IOException {
    apply(REGISTER);
    byte[] snapshot = bytes(machine);
    byte[] released = snapshot.clone();
    released[1] = 1; // Without histories of ended calls, the rest is the same.
    ClusterMachine restored = newMachine();
    restored.restore(new ByteArrayInputStream(released));
    assertThat(bytes(restored)).isEqualTo(snapshot);
  }

  @Test
  void snapshotOfALaterFormatIsRefused() {
    assertThatThrownBy(() -> machine.restore(new ByteArrayInputStream(new byte[] {0, 6})))
        .hasMessage("snapshot format 6 of the cluster, this server reads formats up to 5");
  }

  @Test
  void restoreOfAReleasedSnapshotRemovesTheServices() throws IOException {
    apply(REGISTER);
    byte[] released = bytes(newMachine());
    machine.restore(new ByteArrayInputStream(released));
    assertThat(bytes(machine)).isEqualTo(released);
  }

  @Test
  void commandThatCannotBeReadIsInvalid() throws InvalidProtocolBufferException {
    apply(REGISTER);
    byte[] damaged =
        KeyValueCommand.newBuilder().setService(ByteString.fromHex("ff")).build().toByteArray();
    assertThat(ServiceReply.parseFrom(machine.apply(List.of(command(damaged))).get(0)).getText())
        .startsWith("the command cannot be read");
  }

  @Test
  void partitionStopsBeforeARecordOfALaterRelease() throws IOException {
    byte[] before = bytes(machine);
    Room later = Room.newBuilder().setLevel(99).build();
    assertThatThrownBy(() -> machine.apply(0, new Command(7, 1, new byte[0]), later))
        .isInstanceOf(UnknownCommandException.class)
        .hasMessageContaining("index 7");
    assertThat(bytes(machine)).isEqualTo(before);
  }

  private ClusterMachine newMachine() {
    return new ClusterMachine(
        DIVISION, KeyValueMachine.Limits.defaults(), ReferenceSuspensionRules::new);
  }

  private static List<byte[]> keyValueCommands() {
    return List.of(
        KeyValueCommands.openSession(),
        KeyValueCommands.inSession(KeyValueCommands.put("a", "1"), 1, 1, 1),
        KeyValueCommands.inSession(KeyValueCommands.add("a", 2), 1, 2, 1),
        new byte[0],
        new byte[] {7});
  }

  private ServiceReply apply(ServiceCommand command) throws InvalidProtocolBufferException {
    return ServiceReply.parseFrom(
        machine.apply(List.of(command(ServiceCommands.encode(command)))).get(0));
  }

  private Command command(byte[] data) {
    return new Command(++index, 1_000 + index, data);
  }

  private static byte[] bytes(StateMachine machine) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    machine.snapshot().writeTo(out);
    return out.toByteArray();
  }
}
