package io.raftlessons.cluster.partition;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftlessons.cluster.capacity.Capacity;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.log.wire.PartitionRecord;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.state.ClusterMachine;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Turns a command into a record of a partition's log. The leader adds the time and the limits to
 * the record, because all nodes must apply the command with the same ones. Thread-safe.
 */
record RecordStamps(
    int partition, ClusterMachine machine, Capacity capacity, LongSupplier quorumTimeMillis) {

  private Room withConversion(Room room) {
    boolean converts = machine.services().at(Place.of(partition)).mustConvertDelays(room);
    return converts ? room.toBuilder().setConvertsDelays(true).build() : room;
  }

  ByteString record(byte[] command, long logTimeMillis) {
    byte[] stored = command;
    Optional<ServiceCommand> service = ServiceCommands.decode(command);
    if (service.isPresent()) {
      ServiceCommand.Builder described =
          service.get().toBuilder().setOthers(machine.services().usageBeside(Place.of(partition)));
      capacity.describeTo(described);
      if (described.hasInvoke() && machine.services().waitsForWorkflowRoom(described.getInvoke())) {
        described.getInvokeBuilder().setHandlerWaits(true);
      }
      stored = ServiceCommands.encode(described.build());
    }
    Room room = capacity.room(quorumTimeMillis.getAsLong());
    PartitionRecord.Builder record = PartitionRecord.newBuilder();
    if (RuleLevel.of(room) != RuleLevel.V0_4) { // Simulations write that level, which has no room.
      record.setRoom(
          service.map(one -> withConversion(machine.services().roomFor(one, room))).orElse(room));
    }
    return record
        .setTime(logTimeMillis)
        .setCommand(UnsafeByteOperations.unsafeWrap(stored))
        .build()
        .toByteString();
  }
}
