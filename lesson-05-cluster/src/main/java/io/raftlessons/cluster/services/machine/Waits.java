package io.raftlessons.cluster.services.machine;

import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.machine.wire.Waiter;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.GetPromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.RunCommand;
import io.raftlessons.cluster.services.protocol.wire.SleepCommand;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the commands that have no completion yet, and stores what each of them waits for: a timer,
 * the output of another invocation in this partition, or a promise. Snapshots do not contain this,
 * because it follows from the invocations and their journals.
 */
final class Waits {
  record PromiseId(ObjectId workflow, String name) {}

  private static final Comparator<Waiter> WAITER_ORDER =
      Comparator.comparing(Waiter::getInvocation).thenComparingInt(Waiter::getCompletion);

  final Timers timers = new Timers();
  final SetMultimap<String, Waiter> outputs = waiters();
  final SetMultimap<PromiseId, Waiter> promises = waiters();

  private final InvocationTable table;

  Waits(InvocationTable table) {
    this.table = table;
  }

  /** Returns a map in which the waiters have an order that is the same on all replicas. */
  private static <K> SetMultimap<K, Waiter> waiters() {
    return Multimaps.newSortedSetMultimap(new LinkedHashMap<>(), () -> new TreeSet<>(WAITER_ORDER));
  }

  /** Starts to wait for the completion of a command, which is in the journal of the invocation. */
  void add(Invocation invocation, Frame command) {
    change(invocation, command, true);
  }

  /** Starts to wait for everything that the journal of an invocation is waiting for. */
  void addAll(Invocation invocation) {
    for (PersistentMap.Entry<Integer, Frame> entry : invocation.journal().entries()) {
      change(invocation, entry.value(), true);
    }
  }

  /** Removes everything that an invocation waits for, because it has ended. */
  void removeAll(Invocation invocation) {
    for (PersistentMap.Entry<Integer, Frame> entry : invocation.journal().entries()) {
      change(invocation, entry.value(), false);
    }
  }

  /** Returns the ids of the invocations whose results this invocation has called for. */
  static List<String> callees(Invocation invocation, Messages messages) {
    List<String> callees = new ArrayList<>();
    try {
      for (PersistentMap.Entry<Integer, Frame> entry : invocation.journal().entries()) {
        if (entry.value().type() == MessageType.CALL) {
          CallCommand call = CallCommand.parseFrom(entry.value().content());
          if (isPending(invocation, call.getResultCompletionId())) {
            String named = callee(invocation, call);
            callees.add(
                named.isEmpty()
                    ? messages
                        .placed(Commands.invoke(invocation.id(), entry.key(), call).build())
                        .getId()
                    : named);
          }
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw unreadable(e);
    }
    return callees;
  }

  /** Returns the attach commands of an invocation that have no result. */
  static List<AttachInvocationCommand> attaches(Invocation invocation) {
    List<AttachInvocationCommand> attaches = new ArrayList<>();
    try {
      for (PersistentMap.Entry<Integer, Frame> entry : invocation.journal().entries()) {
        if (entry.value().type() == MessageType.ATTACH_INVOCATION) {
          attaches.add(AttachInvocationCommand.parseFrom(entry.value().content()));
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw unreadable(e);
    }
    attaches.removeIf(attach -> !isPending(invocation, attach.getResultCompletionId()));
    return attaches;
  }

  /** Returns whether one of these results is that of a step, which only the service can produce. */
  static boolean needService(Invocation invocation, List<String> awaited) {
    Set<String> missing = new TreeSet<>(awaited);
    missing.removeIf(invocation.journal()::has);
    for (PersistentMap.Entry<Integer, Frame> entry : invocation.journal().entries()) {
      if (entry.value().type() == MessageType.RUN && missing.contains(resultOf(entry.value()))) {
        return true;
      }
    }
    return false;
  }

  private static String resultOf(Frame step) {
    try {
      return NotificationId.completion(
          RunCommand.parseFrom(step.content()).getResultCompletionId());
    } catch (InvalidProtocolBufferException e) {
      return ""; // A step enters the journal unread, so a faulty service can store anything.
    }
  }

  private void change(Invocation invocation, Frame entry, boolean add) {
    try {
      switch (entry.type()) {
        case MessageType.SLEEP -> {
          SleepCommand sleep = SleepCommand.parseFrom(entry.content());
          if (isPending(invocation, sleep.getResultCompletionId())) {
            change(invocation, sleep, add);
          }
        }
        case MessageType.CALL -> {
          CallCommand call = CallCommand.parseFrom(entry.content());
          changeOutput(
              callee(invocation, call), invocation, call.getResultCompletionId(), entry, add);
        }
        case MessageType.ATTACH_INVOCATION -> {
          AttachInvocationCommand attach = AttachInvocationCommand.parseFrom(entry.content());
          changeOutput(table.find(attach), invocation, attach.getResultCompletionId(), entry, add);
        }
        case MessageType.GET_PROMISE -> {
          GetPromiseCommand get = GetPromiseCommand.parseFrom(entry.content());
          if (isPending(invocation, get.getResultCompletionId())) {
            Waiter waiter = waiter(invocation.id(), get.getResultCompletionId(), entry.type());
            change(promises, new PromiseId(invocation.object(), get.getKey()), waiter, add);
          }
        }
        default -> {
          // Other entries wait for nothing.
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw unreadable(e);
    }
  }

  private void changeOutput(
      @Nullable String target, Invocation invocation, int completion, Frame command, boolean add) {
    // An invocation in another partition stores its waiters itself.
    if (target != null
        && isPending(invocation, completion)
        && (!add || table.running(target) != null)) {
      change(outputs, target, waiter(invocation.id(), completion, command.type()), add);
    }
  }

  private void change(Invocation invocation, SleepCommand sleep, boolean add) {
    long id = Integer.toUnsignedLong(sleep.getResultCompletionId());
    Timers.Timer timer = Timers.Timer.of(invocation, Timers.ofUnsigned(sleep.getWakeUpTime()), id);
    if (add) {
      timers.add(timer);
    } else {
      timers.remove(timer);
    }
  }

  private static <K> void change(
      SetMultimap<K, Waiter> waiters, K result, Waiter waiter, boolean add) {
    if (add) {
      waiters.put(result, waiter);
    } else {
      waiters.remove(result, waiter);
    }
  }

  /** Returns the waiter for a command of this message type. */
  static Waiter waiter(String invocation, int completion, int type) {
    return Waiter.newBuilder()
        .setInvocation(invocation)
        .setCompletion(completion)
        .setType(type)
        .build();
  }

  static boolean isPending(Invocation invocation, int completion) {
    return !invocation.journal().has(NotificationId.completion(completion));
  }

  /**
   * Returns the id of the invocation that a call has created; empty if the journal lacks it yet.
   */
  private static String callee(Invocation invocation, CallCommand call)
      throws InvalidProtocolBufferException {
    String id = NotificationId.completion(call.getInvocationIdNotificationIdx());
    return invocation.journal().has(id)
        ? Completion.parseFrom(invocation.journal().notification(id).content()).getInvocationId()
        : "";
  }

  private static IllegalStateException unreadable(InvalidProtocolBufferException e) {
    return new IllegalStateException("a journal has an entry that cannot be read", e);
  }
}
