package io.raftlessons.cluster.services.invoker;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.FrameDecoder.Piece;
import io.raftlessons.cluster.services.protocol.FrameTooLongException;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.RunCommand;
import io.raftlessons.cluster.services.protocol.wire.Signal;
import io.raftlessons.cluster.services.protocol.wire.SleepCommand;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The closures of one attempt whose results are not stored. An SDK does not report whether it has
 * started a closure, so each of them may be running, or its handler may have abandoned it.
 *
 * <p>The order of the journal tells which is more likely. A <em>batch</em> consists of the commands
 * between two results. A handler cannot have moved on from the latest batch, because it has got no
 * result since. A timer in the batch of a closure is probably its time limit, as with {@code
 * orTimeout}.
 *
 * <p>The invoker's loop owns this object's state.
 */
final class OpenClosures {
  private static final int RESULT = MessageType.completionOf(MessageType.RUN);
  private static final int WAKE_UP = MessageType.completionOf(MessageType.SLEEP);
  private static final int CANCEL_SIGNAL = 1;
  private static final Logger LOG = LoggerFactory.getLogger(OpenClosures.class);

  /**
   * @param dueMillis the quorum time at which the timer fires
   */
  private record Timer(int batch, long dueMillis) {}

  /** The batch of each open closure, by its completion id. */
  private final Map<Integer, Integer> batches = new TreeMap<>();

  /** The timers that have not fired and that no cancellation has followed, by completion id. */
  private final Map<Integer, Timer> timers = new TreeMap<>();

  /** The completion ids of the open closures that this attempt has announced. */
  private final Set<Integer> announced = new TreeSet<>();

  /** The completion ids of the open closures of earlier attempts that the handler may await. */
  private final Set<Integer> retried = new TreeSet<>();

  /** The number of the batch to which the next command belongs. */
  private int latestBatch;

  /** The beginning of the closure or timer that the service is sending; otherwise empty. */
  private ByteString partial = ByteString.EMPTY;

  /**
   * Finds the closures that the service may run again without announcing them again.
   *
   * @param abortMillis the quorum time at which the attempt is aborted if it stays silent
   */
  void replay(ByteString frames, long abortMillis) {
    try {
      for (Piece entry : new FrameDecoder().take(frames, Integer.MAX_VALUE)) {
        ByteString content = entry.bytes().substring(Frame.HEADER_BYTES);
        if (entry.type() == MessageType.RUN) {
          addClosure(content);
        } else if (entry.type() == MessageType.SLEEP) {
          addTimer(content);
        } else {
          stored(new Frame(entry.type(), 0, content));
        }
      }
    } catch (FrameTooLongException e) {
      // The Start message holds the whole state of an object, so it may be longer than any entry.
      LOG.debug("cannot find the closures of a replay", e);
    }
    Set<Integer> limited = batchesWithTimerBefore(abortMillis);
    batches.forEach(
        (id, batch) -> {
          if (batch == latestBatch || limited.contains(batch)) {
            retried.add(id);
          }
        });
  }

  /** Notes a part of a message that the service has sent in this attempt. */
  void received(Piece piece) {
    if (piece.type() != MessageType.RUN && piece.type() != MessageType.SLEEP) {
      return;
    }
    partial = partial.concat(piece.bytes());
    if (piece.isLast()) {
      ByteString content = partial.substring(Frame.HEADER_BYTES);
      partial = ByteString.EMPTY;
      if (piece.type() == MessageType.RUN) {
        announced.add(addClosure(content));
      } else {
        addTimer(content);
      }
    }
  }

  private int addClosure(ByteString command) {
    int id = parse(RunCommand.getDefaultInstance(), command).getResultCompletionId();
    batches.put(id, latestBatch);
    return id;
  }

  private void addTimer(ByteString command) {
    SleepCommand sleep = parse(SleepCommand.getDefaultInstance(), command);
    timers.put(sleep.getResultCompletionId(), new Timer(latestBatch, sleep.getWakeUpTime()));
  }

  /** Notes a new entry of the journal. */
  void stored(Frame entry) {
    // Each call gets its id at once, whether or not the handler waits for that id.
    if (MessageType.isNotification(entry.type())
        && entry.type() != MessageType.CALL_INVOCATION_ID) {
      latestBatch++;
    }
    if (isResult(entry)) {
      int id = completionId(entry);
      batches.remove(id);
      announced.remove(id);
      retried.remove(id);
    } else if (entry.type() == WAKE_UP) {
      timers.remove(completionId(entry));
    } else if (isCancellation(entry)) {
      timers.clear();
      retried.clear();
    }
  }

  boolean hasAny() {
    return !batches.isEmpty();
  }

  /** Returns whether a closure is open that this attempt has announced, or probably runs again. */
  boolean hasCurrent() {
    return !announced.isEmpty() || !retried.isEmpty();
  }

  /**
   * Returns whether a timer that may limit an open closure is due before this quorum time. Any
   * timer may limit the latest batch, because a handler can set one deadline for all its steps.
   */
  boolean hasTimeLimitBefore(long millis) {
    Set<Integer> limited = batchesWithTimerBefore(millis);
    return !limited.isEmpty()
        && batches.values().stream()
            .anyMatch(batch -> batch == latestBatch || limited.contains(batch));
  }

  private Set<Integer> batchesWithTimerBefore(long millis) {
    Set<Integer> found = new TreeSet<>();
    for (Timer timer : timers.values()) {
      if (Long.compareUnsigned(timer.dueMillis(), millis) < 0) {
        found.add(timer.batch());
      }
    }
    return found;
  }

  /** Returns whether an entry of the journal is the result of a closure. */
  static boolean isResult(Frame entry) {
    return entry.type() == RESULT;
  }

  static boolean isCancellation(Frame entry) {
    return entry.type() == MessageType.SIGNAL
        && parse(Signal.getDefaultInstance(), entry.content()).getIdx() == CANCEL_SIGNAL;
  }

  private static int completionId(Frame result) {
    return parse(Completion.getDefaultInstance(), result.content()).getCompletionId();
  }

  /** Returns a message of the same type as {@code empty}; that one if the content is malformed. */
  @SuppressWarnings("unchecked") // The parser of a message returns the type of that message.
  private static <M extends MessageLite> M parse(M empty, ByteString content) {
    CodedInputStream in = content.newCodedInput();
    in.enableAliasing(true); // A result may have many megabytes, which must not be copied.
    try {
      return (M) empty.getParserForType().parseFrom(in);
    } catch (InvalidProtocolBufferException e) {
      LOG.debug("a service has sent a malformed message", e);
      return empty;
    }
  }
}
