package io.raftlessons.cluster.services.machine;

import com.google.protobuf.CodedInputStream;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.InvocationState.Status;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.GetPromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.SleepCommand;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes one thing that an invocation waits for. The state machine does not use it.
 *
 * @param name the name of a promise or a signal, the target of a callee, or the object of a lock.
 *     Empty for other kinds
 * @param publicName the name without the key of an object and without the id of an invocation, for
 *     routes that need no token
 * @param untilMillis the quorum time at which the wait ends; 0 if no timer ends it
 */
public record Wait(Kind kind, String name, String publicName, long untilMillis) {
  /** The admin API shows the names of the constants in lower case. */
  public enum Kind {
    INPUT("the rest of the input"),
    START("the scheduled start"),
    LOCK("the lock of"),
    RESUME("an operator's resume"),
    ROOM("room in the journals"),
    RETRY("a retry"),
    ATTEMPT("the next step of the handler"),
    SLEEP("a sleep"),
    PROMISE("the promise"),
    AWAKEABLE("an awakeable"),
    SIGNAL("the signal"),
    CALLEE("the callee"),
    ATTACH("an attached call");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  private Wait(Kind kind, long untilMillis) {
    this(kind, "", "", untilMillis);
  }

  /** Returns the end of the sentence "The call waits for ...". */
  public String text() {
    String time = Instant.ofEpochMilli(untilMillis).truncatedTo(ChronoUnit.SECONDS).toString();
    return kind.words
        + (name.isEmpty() ? "" : " '" + name + "'")
        + (untilMillis == 0 ? "" : (kind == Kind.SLEEP ? " until " : " at ") + time);
  }

  /** Returns everything that an invocation waits for; empty if it has ended. */
  public static List<Wait> of(Invocation call) {
    InvocationState state = call.state();
    if (call.hasEnded()) {
      return List.of();
    } else if (state.getMissing() > 0) {
      return List.of(new Wait(Kind.INPUT, 0));
    } else if (call.status() == Status.SCHEDULED) {
      return List.of(new Wait(Kind.START, state.getNotBefore()));
    } else if (call.status() == Status.INBOXED) {
      String object = state.getService() + "/" + state.getKey();
      return List.of(new Wait(Kind.LOCK, object, state.getService(), 0));
    } else if (call.isPaused()) {
      return List.of(new Wait(Kind.RESUME, 0));
    } else if (call.waitsForRoom()) {
      return List.of(new Wait(Kind.ROOM, 0));
    } else if (call.status() == Status.READY && state.getNotBefore() > 0) {
      return List.of(new Wait(Kind.RETRY, state.getNotBefore()));
    }
    List<Wait> results = results(call);
    return results.isEmpty() ? List.of(new Wait(Kind.ATTEMPT, 0)) : results;
  }

  /**
   * Returns the results that a handler waits for. A service names them only when it suspends. Until
   * then, each command without a result counts, and awakeables are unknown.
   */
  private static List<Wait> results(Invocation call) {
    List<Wait> waits = new ArrayList<>();
    Set<String> awaited = new LinkedHashSet<>(call.state().getAwaitedList());
    for (PersistentMap.Entry<Integer, Frame> entry : call.journal().entries()) {
      Command command = read(entry.value());
      if (command != null
          && Waits.isPending(call, command.completion())
          && (awaited.isEmpty()
              || awaited.contains(NotificationId.completion(command.completion())))) {
        waits.add(command.result());
      }
    }
    for (String id : call.state().getAwaitedList()) {
      if (NotificationId.isAwakeable(id)) {
        waits.add(new Wait(Kind.AWAKEABLE, 0));
      }
      NotificationId.signalName(id)
          .ifPresent(name -> waits.add(new Wait(Kind.SIGNAL, name, name, 0)));
    }
    return waits;
  }

  private record Command(int completion, Wait result) {}

  /** Returns the command in a journal entry; null unless its result can take long to arrive. */
  private static @Nullable Command read(Frame entry) {
    try {
      return switch (entry.type()) {
        case MessageType.SLEEP -> {
          SleepCommand sleep = SleepCommand.parseFrom(entry.content());
          yield new Command(
              sleep.getResultCompletionId(),
              new Wait(Kind.SLEEP, Timers.ofUnsigned(sleep.getWakeUpTime())));
        }
        case MessageType.GET_PROMISE -> {
          GetPromiseCommand get = GetPromiseCommand.parseFrom(entry.content());
          yield new Command(
              get.getResultCompletionId(), new Wait(Kind.PROMISE, get.getKey(), get.getKey(), 0));
        }
        case MessageType.CALL -> {
          CodedInputStream in = entry.content().newCodedInput();
          in.enableAliasing(true); // The input of the callee may have many megabytes.
          CallCommand call = CallCommand.parseFrom(in);
          String target =
              Invocation.target(call.getServiceName(), call.getKey(), call.getHandlerName());
          String handler = Invocation.target(call.getServiceName(), "", call.getHandlerName());
          yield new Command(
              call.getResultCompletionId(), new Wait(Kind.CALLEE, target, handler, 0));
        }
        case MessageType.ATTACH_INVOCATION -> {
          AttachInvocationCommand attach = AttachInvocationCommand.parseFrom(entry.content());
          CallKey key = CallKey.of(attach);
          String service = key == null ? "" : key.object().service();
          String target =
              key == null
                  ? attach.getInvocationId()
                  : Stream.of(service, key.object().key(), key.handler())
                      .filter(part -> !part.isEmpty())
                      .collect(Collectors.joining("/"));
          yield new Command(
              attach.getResultCompletionId(), new Wait(Kind.ATTACH, target, service, 0));
        }
        default -> null;
      };
    } catch (IOException e) {
      throw new UncheckedIOException("a journal has an entry that cannot be read", e);
    }
  }
}
