package io.raftlessons.cluster.services.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Names the notifications that a suspended invocation can wait for. */
final class NotificationId {
  private static final String SIGNAL = "signal ";
  private static final String NAMED_SIGNAL = "named signal ";

  /** The signal that cancels an invocation. */
  static final String CANCEL = signal(1);

  private static final int LAST_RESERVED_SIGNAL = 16;

  private NotificationId() {}

  static String completion(int id) {
    return "completion " + Integer.toUnsignedString(id);
  }

  static String signal(int index) {
    return SIGNAL + Integer.toUnsignedString(index);
  }

  /** Returns whether a signal is the result of an awakeable, which has only one. */
  static boolean isAwakeable(Signal signal) {
    return !signal.hasName() && Integer.compareUnsigned(signal.getIdx(), LAST_RESERVED_SIGNAL) > 0;
  }

  static boolean isAwakeable(String id) {
    return id.startsWith(SIGNAL)
        && Long.parseLong(id.substring(SIGNAL.length())) > LAST_RESERVED_SIGNAL;
  }

  /** Returns the name in the id of a named signal; empty for other ids. */
  static Optional<String> signalName(String id) {
    return id.startsWith(NAMED_SIGNAL)
        ? Optional.of(id.substring(NAMED_SIGNAL.length()))
        : Optional.empty();
  }

  static String of(Signal signal) {
    return signal.hasName() ? NAMED_SIGNAL + signal.getName() : signal(signal.getIdx());
  }

  /** Returns the id of a journal entry that is a notification. */
  static String of(Frame notification) throws InvalidProtocolBufferException {
    return notification.type() == MessageType.SIGNAL
        ? of(Signal.parseFrom(notification.content()))
        : completion(Completion.parseFrom(notification.content()).getCompletionId());
  }

  /** Returns everything that a suspended invocation waits for. */
  static List<String> awaitedBy(Suspension suspension) {
    List<String> ids = new ArrayList<>();
    suspension.getWaitingCompletionsList().forEach(id -> ids.add(completion(id)));
    suspension.getWaitingSignalsList().forEach(index -> ids.add(signal(index)));
    suspension.getWaitingNamedSignalsList().forEach(name -> ids.add(NAMED_SIGNAL + name));
    return ids;
  }
}
