package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.machine.RecordedDialog.Attempt;
import io.raftlessons.cluster.services.machine.RecordedDialog.Line;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import io.raftlessons.cluster.services.protocol.wire.SleepCommand;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.protocol.wire.StateEntry;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays recorded messages of services that use a public SDK. The machine must answer what the
 * services were answered when they were recorded.
 */
class RecordedServicesTest {
  private static final int SLEPT = MessageType.completionOf(MessageType.SLEEP);
  private static final int CALL_RESULT = MessageType.completionOf(MessageType.CALL);
  private static final int PROMISE = MessageType.completionOf(MessageType.GET_PROMISE);

  private final Replica replica = new Replica();

  /** The messages of the machine that were not compared yet. */
  private final Deque<Frame> sent = new ArrayDeque<>();

  static List<RecordedDialog> dialogs() {
    return RecordedDialog.all();
  }

  @ParameterizedTest
  @MethodSource("dialogs")
  void machineSendsWhatTheServiceWasSent(RecordedDialog dialog) {
    Attempt first = dialog.attempts().get(0);
    Start recorded =
        Replica.parse(Start.getDefaultInstance(), first.lines().get(0).frame().content());
    String target = target(dialog.handler(), recorded.getKey());
    setState(recorded);
    replica.time = timeBefore(first);
    InputCommand input =
        Replica.parse(InputCommand.getDefaultInstance(), first.lines().get(1).frame().content());
    String id =
        replica
            .apply(
                replica.invoke(
                    target, Invoke.newBuilder().setInput(input.getValue().getContent()).build()))
            .getId();
    for (Attempt attempt : dialog.attempts()) {
      play(id, attempt);
    }
    Frame last = last(dialog.attempts().get(dialog.attempts().size() - 1).lines());
    assertThat(replica.machine.output(id).isPresent()).isEqualTo(last.type() == MessageType.END);
  }

  private void play(String id, Attempt attempt) {
    if (replica.machine.start(id).isEmpty()) {
      replica.passTo(replica.nextDue);
    }
    AttemptStart start = replica.start(id);
    replica.requestEnded = last(attempt.lines()).type() == MessageType.SUSPENSION;
    sent.clear();
    sent.addAll(Replica.frames(start));
    for (Line line : attempt.lines()) {
      if (line.fromService()) {
        assertThat(sent).isEmpty();
        replica.takeNotified(id);
        replica.tell(id, line.frame());
        sent.addAll(replica.takeNotified(id));
        if (line.frame().type() == MessageType.OUTPUT) {
          assertThat(replica.machine.output(id)).as("output before the end").isEmpty();
        }
      } else {
        if (sent.isEmpty()) {
          happen(id, line.frame());
          sent.addAll(replica.takeNotified(id));
        }
        assertThat(text(sent.remove())).isEqualTo(text(line.frame()));
      }
    }
    if (attempt.cut()) {
      replica.fail(id, "the stream was cut");
    }
  }

  /** Does what has led to this notification in the recording. */
  private void happen(String id, Frame notification) {
    Completion completion =
        notification.type() == MessageType.SIGNAL
            ? Completion.getDefaultInstance()
            : Replica.parse(Completion.getDefaultInstance(), notification.content());
    if (notification.type() == SLEPT) {
      replica.passTo(replica.nextDue);
    } else if (notification.type() == CALL_RESULT) {
      for (Invocation other : replica.machine.invocations(Integer.MAX_VALUE)) {
        if (!other.id().equals(id)) {
          replica.start(other.id());
          replica.finish(other.id(), completion.getValue().getContent().toStringUtf8());
        }
      }
    } else if (notification.type() == PROMISE) {
      String click = replica.callAndStart("Signup/me/click");
      replica.tell(
          click,
          ServiceMessages.completePromise(
              1, "link", completion.getValue().getContent().toStringUtf8()));
    } else if (notification.type() == MessageType.SIGNAL) {
      replica.signal(id, notification.content());
    }
  }

  /** Gives the object the state that the recorded service was sent. */
  private void setState(Start recorded) {
    for (StateEntry entry : recorded.getStateMapList()) {
      String id = replica.callAndStart("Counter/" + recorded.getKey() + "/add");
      replica.tell(
          id,
          ServiceMessages.setState(entry.getKey().toStringUtf8(), entry.getValue().toStringUtf8()));
      replica.finish(id, "");
    }
  }

  private static String target(String handler, String key) {
    return key.isEmpty() ? handler : handler.replace("/", "/" + key + "/");
  }

  /** Returns a time before the first sleep ends. */
  private static long timeBefore(Attempt attempt) {
    return attempt.lines().stream()
        .filter(line -> line.frame().type() == MessageType.SLEEP)
        .map(line -> Replica.parse(SleepCommand.getDefaultInstance(), line.frame().content()))
        .mapToLong(sleep -> sleep.getWakeUpTime() - 50)
        .findFirst()
        .orElse(2_000);
  }

  private static Frame last(List<Line> lines) {
    return lines.get(lines.size() - 1).frame();
  }

  /** Returns a message without ids and counts, which differ from recording to recording. */
  private static String text(Frame frame) {
    String type = MessageType.nameOf(frame.type()) + " ";
    return type
        + switch (frame.type()) {
          case MessageType.START ->
              Replica.parse(Start.getDefaultInstance(), frame.content()).toBuilder()
                  .clearId()
                  .clearDebugId()
                  .clearRandomSeed()
                  .clearRetryCountSinceLastStoredEntry()
                  .clearDurationSinceLastStoredEntry();
          case MessageType.CALL_INVOCATION_ID ->
              Replica.parse(Completion.getDefaultInstance(), frame.content()).toBuilder()
                  .clearInvocationId();
          default ->
              MessageType.isCommand(frame.type())
                  ? bytes(frame.content())
                  : Replica.parse(Completion.getDefaultInstance(), frame.content());
        };
  }

  private static List<Byte> bytes(ByteString content) {
    List<Byte> bytes = new ArrayList<>();
    content.forEach(bytes::add);
    return bytes;
  }
}
