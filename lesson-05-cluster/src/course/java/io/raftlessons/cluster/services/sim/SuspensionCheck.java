package io.raftlessons.cluster.services.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.cluster.services.machine.ServiceMachine;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.replication.keyvalue.PersistentMap;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that an invocation sleeps exactly as long as nothing has arrived that its service waits
 * for. The scripted services say in each suspension how many notifications they have received.
 */
final class SuspensionCheck {
  private static final String RECEIVED = "received ";

  private final ReachCounters reach;
  private final Map<String, Suspension> suspensions = new TreeMap<>();

  /** The journal size of each sleeping invocation at the last check. */
  private final Map<String, Integer> checked = new TreeMap<>();

  SuspensionCheck(ReachCounters reach) {
    this.reach = reach;
  }

  /** Returns the name of a signal that nobody sends, which contains the number. */
  static String received(int notifications) {
    return RECEIVED + notifications;
  }

  /** Records a suspension that has taken effect. */
  void suspended(String id, Suspension suspension) {
    suspensions.put(id, suspension);
    checked.remove(id);
  }

  /** Checks an invocation directly after its suspension. */
  void checkSuspensionIsJustified(String id, ServiceMachine machine) {
    machine
        .invocation(id)
        .filter(found -> found.status() != Status.SUSPENDED)
        .ifPresent(
            awake -> {
              reach.count("suspension that is over at once");
              if (!hasAwaitedNotification(awake)) {
                throw new Violation("NobodyWakesWithoutNews", describe(awake));
              }
            });
  }

  /** Checks the invocations whose journals have changed. */
  void checkNoLostWakeUp(List<Invocation> running) {
    for (Invocation invocation : running) {
      Integer entries = invocation.journal().size();
      if (invocation.status() == Status.SUSPENDED
          && !entries.equals(checked.put(invocation.id(), entries))
          && hasAwaitedNotification(invocation)) {
        throw new Violation("NobodySleepsWithNews", describe(invocation));
      }
    }
  }

  void ended(String id) {
    suspensions.remove(id);
    checked.remove(id);
  }

  private String describe(Invocation invocation) {
    List<String> journal = new ArrayList<>();
    for (PersistentMap.Entry<Integer, Frame> entry : invocation.journal().entries()) {
      journal.add(MessageType.nameOf(entry.value().type()));
    }
    return "%s is %s with the journal %s and waits for %s"
        .formatted(
            invocation.id(),
            invocation.status(),
            journal,
            String.valueOf(suspensions.get(invocation.id())).replace('\n', ' '));
  }

  private boolean hasAwaitedNotification(Invocation invocation) {
    Suspension suspension = suspensions.get(invocation.id());
    if (suspension == null) {
      return false;
    }
    int received =
        Integer.parseInt(suspension.getWaitingNamedSignals(0).substring(RECEIVED.length()));
    int notifications = 0;
    for (PersistentMap.Entry<Integer, Frame> entry : invocation.journal().entries()) {
      if (MessageType.isNotification(entry.value().type())
          && ++notifications > received
          && isAwaited(entry.value(), suspension)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isAwaited(Frame notification, Suspension suspension) {
    try {
      return notification.type() == MessageType.SIGNAL
          ? suspension
              .getWaitingSignalsList()
              .contains(Signal.parseFrom(notification.content()).getIdx())
          : suspension
              .getWaitingCompletionsList()
              .contains(Completion.parseFrom(notification.content()).getCompletionId());
    } catch (InvalidProtocolBufferException e) {
      throw new Violation("JournalIsReadable", String.valueOf(e));
    }
  }
}
