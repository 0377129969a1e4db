package io.raftlessons.cluster.services.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a service knows of the journal of one invocation during one attempt. */
final class KnownJournal {
  /** The index of the signal that cancels an invocation. */
  static final int CANCEL = 1;

  /** The commands of the handler: first those that were stored earlier, then new ones. */
  final List<Frame> commands = new ArrayList<>();

  /** The results of commands, by completion id. */
  private final Map<Integer, Arrived> completions = new TreeMap<>();

  /** The results of awakeables, by the index of their signal. */
  private final Map<Integer, Arrived> awakeables = new TreeMap<>();

  /** The positions of the cancellations among all notifications. */
  private final List<Integer> cancellations = new ArrayList<>();

  private int notifications;

  /**
   * A notification.
   *
   * @param position its position among all notifications of the journal, from 0
   */
  record Arrived(int position, Completion result) {}

  /** Returns how many notifications have arrived. */
  int notifications() {
    return notifications;
  }

  /**
   * Adds an entry that the server has sent.
   *
   * @throws Violation if a command has a second result
   */
  void add(Frame entry) throws InvalidProtocolBufferException {
    if (!MessageType.isNotification(entry.type())) {
      commands.add(entry);
      return;
    }
    int position = notifications++;
    if (entry.type() != MessageType.SIGNAL) {
      Completion result = Completion.parseFrom(entry.content());
      addOnce(completions, result.getCompletionId(), new Arrived(position, result));
      return;
    }
    Signal signal = Signal.parseFrom(entry.content());
    if (signal.getIdx() == CANCEL) {
      cancellations.add(position);
    } else {
      Completion result = Completion.newBuilder().setValue(signal.getValue()).build();
      addOnce(awakeables, signal.getIdx(), new Arrived(position, result));
    }
  }

  private static void addOnce(Map<Integer, Arrived> results, int id, Arrived arrived) {
    Arrived first = results.putIfAbsent(id, arrived);
    if (first != null) {
      throw new Violation(
          "OneResult",
          "completion " + id + " has two results: " + first.result() + " and " + arrived.result());
    }
  }

  @Nullable Arrived completion(int id) {
    return completions.get(id);
  }

  @Nullable Arrived awakeable(int signal) {
    return awakeables.get(signal);
  }

  /**
   * Returns the position of a cancellation; Integer.MAX_VALUE if there are not so many.
   *
   * @param number how many earlier cancellations the handler has noticed
   */
  int cancellation(int number) {
    return number < cancellations.size() ? cancellations.get(number) : Integer.MAX_VALUE;
  }
}
