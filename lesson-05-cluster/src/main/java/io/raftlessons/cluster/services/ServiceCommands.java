package io.raftlessons.cluster.services;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import java.util.Optional;

/** Converts between the commands of registered services and the commands in a log. */
public final class ServiceCommands {
  /** The first byte of a serialized command for registered services. */
  private static final byte TAG = KeyValueCommand.SERVICE_FIELD_NUMBER << 3 | 2;

  private ServiceCommands() {}

  public static byte[] encode(ServiceCommand command) {
    return KeyValueCommand.newBuilder().setService(command.toByteString()).build().toByteArray();
  }

  /**
   * Returns the command in these bytes; empty if they are for the key-value machine. A command that
   * cannot be read has no kind, so the state machine refuses it.
   */
  public static Optional<ServiceCommand> decode(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != TAG) {
      return Optional.empty();
    }
    try {
      return Optional.of(ServiceCommand.parseFrom(KeyValueCommand.parseFrom(bytes).getService()));
    } catch (InvalidProtocolBufferException e) {
      return Optional.of(ServiceCommand.getDefaultInstance());
    }
  }
}
