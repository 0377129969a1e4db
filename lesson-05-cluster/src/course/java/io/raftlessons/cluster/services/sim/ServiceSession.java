package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.End;
import io.raftlessons.cluster.services.protocol.wire.Error;
import io.raftlessons.cluster.services.protocol.wire.Failure;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.protocol.wire.ProposeRunCompletion;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.protocol.wire.Suspension;
import io.raftlessons.cluster.services.protocol.wire.Value;
import io.raftlessons.cluster.services.sim.HandlerContext.Blocked;
import io.raftlessons.cluster.services.sim.ScriptedHandler.TerminalException;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.Violation;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One attempt of an invocation, as the service runs it. */
final class ServiceSession implements HandlerContext.Attempt {
  private static final int REQUESTS_ACK = 0x8000;

  /** Connects the attempt with the process in which it runs. */
  interface Process {
    /** Sends a part of the answer. */
    void send(ByteString bytes);

    /** Ends the answer. */
    void end();

    /** Runs a task later, unless the process or the stream has ended. */
    void later(long nanos, Runnable task);

    /** Notes that a closure begins, and returns how long it takes in nanoseconds. */
    long closureBegins(String invocation, int completion);

    /** Notes that an attempt ends with an error. */
    void handlerFailed(String invocation);

    long clockMillis();

    RunLimits limits();

    ProgramFailures failures();

    /** Returns a value that no other closure returns. */
    String unique();

    /** Counts a message. */
    void count(String what);
  }

  /** The code of a handler. */
  interface Handler {
    /** Runs the handler from its beginning, and returns its output. */
    String run(HandlerContext context) throws TerminalException;
  }

  private final String uri;
  private final String path;
  private final Process process;
  private final SimRandom random;
  private final FrameDecoder decoder = new FrameDecoder();
  private final KnownJournal journal = new KnownJournal();
  private final Set<Integer> closures = new TreeSet<>();
  private final Set<Integer> runningClosures = new TreeSet<>();
  private Handler handler = this::outputOf;
  private @Nullable Start start;

  /** How many journal entries of the replay are missing. */
  private int missing;

  /** What the handler waits for; null if it does not wait. */
  private @Nullable Blocked blocked;

  private boolean requestEnded;
  private boolean finished;
  private ByteString unsent = ByteString.EMPTY;

  /**
   * @param uri the URI of the deployment
   * @param path names the service and the handler
   */
  ServiceSession(String uri, String path, Process process, SimRandom random) {
    this.uri = uri;
    this.path = path;
    this.process = process;
    this.random = random;
  }

  /** Runs this handler instead of the one that the path names. */
  void use(Handler other) {
    handler = other;
  }

  /** Handles a part of the request. */
  void received(ByteString bytes) {
    try {
      for (Frame frame : decoder.take(bytes)) {
        if (frame.type() == MessageType.START) {
          start = Start.parseFrom(frame.content());
          missing = start.getKnownEntries();
        } else if (frame.type() == MessageType.COMMAND_ACK) {
          process.count("acknowledgement received");
        } else {
          journal.add(frame);
          missing--;
        }
      }
    } catch (IOException e) {
      throw new Violation("ServerSendsFrames", String.valueOf(e));
    }
    if (missing <= 0) {
      proceed();
    }
  }

  /** Handles the end of the request: no further result arrives in this attempt. */
  void requestEnded() {
    requestEnded = true;
    if (start != null) {
      suspendIfBlocked();
      flush();
    }
  }

  private void proceed() {
    if (finished || start == null) {
      return;
    }
    blocked = null;
    HandlerContext context = new HandlerContext(uri, journal, start, this);
    try {
      output(context, OutputCommand.newBuilder().setValue(value(handler.run(context))).build());
    } catch (TerminalException e) {
      process.count("handler: terminal error");
      Failure failure =
          Failure.newBuilder().setCode(500).setMessage(String.valueOf(e.getMessage())).build();
      output(context, OutputCommand.newBuilder().setFailure(failure).build());
    } catch (Blocked waits) {
      blocked = waits;
      if (!runningClosures.isEmpty() && !awaitsClosure(waits)) {
        process.count("handler waits beside a running closure");
      }
      suspendIfBlocked();
    }
    flush();
  }

  private String outputOf(HandlerContext context) throws TerminalException {
    if (path.endsWith("/" + ScriptedHandler.READ)) {
      return ScriptedHandler.read(context);
    }
    try {
      InputCommand input = InputCommand.parseFrom(journal.commands.get(0).content());
      if (path.contains("/" + AbandoningHandler.SERVICE + "/")) {
        return AbandoningHandler.run(
            path.substring(path.lastIndexOf('/') + 1),
            input.getValue().getContent().toStringUtf8(),
            context,
            process.clockMillis());
      }
      if (path.contains("/" + ApprovalWorkflow.SERVICE + "/")) {
        return ApprovalWorkflow.run(
            path.substring(path.lastIndexOf('/') + 1),
            input.getValue().getContent().toStringUtf8(),
            context);
      }
      Program program = Program.parse(input.getValue().getContent());
      ScriptedHandler handler =
          new ScriptedHandler(process::clockMillis, process.limits(), process.failures());
      return path.contains("/" + ScriptedHandler.WORKFLOW + "/")
          ? handler.runAsWorkflow(program, context)
          : handler.run(program, context);
    } catch (InvalidProtocolBufferException e) {
      throw new Violation("HandlerGetsItsInput", String.valueOf(e));
    }
  }

  private static Value value(String text) {
    return Value.newBuilder().setContent(ByteString.copyFromUtf8(text)).build();
  }

  private void output(HandlerContext context, OutputCommand output) {
    context.command(MessageType.OUTPUT, output);
    finish(Frame.of(MessageType.END, End.getDefaultInstance()));
  }

  /** Sends the last message of the attempt. */
  private void finish(Frame last) {
    write(last);
    finished = true;
  }

  private void write(Frame frame) {
    process.count("service says " + nameOf(frame.type()));
    unsent = unsent.concat(frame.toBytes());
  }

  private static String nameOf(int type) {
    return switch (type) {
      case MessageType.SUSPENSION -> "Suspension";
      case MessageType.ERROR -> "Error";
      case MessageType.END -> "End";
      case MessageType.PROPOSE_RUN_COMPLETION -> "ProposeRunCompletion";
      default -> MessageType.nameOf(type);
    };
  }

  private void flush() {
    if (!unsent.isEmpty()) {
      process.send(unsent);
      unsent = ByteString.EMPTY;
    }
    if (finished) {
      process.end();
    }
  }

  @Override
  public void send(Frame command) {
    boolean acknowledged = random.chance(0.05);
    write(new Frame(command.type(), acknowledged ? REQUESTS_ACK : 0, command.content()));
  }

  /**
   * Returns whether a running closure keeps the handler from suspending. Like an SDK, this service
   * abandons a closure that the handler does not await. A cancelled handler finishes all closures,
   * because it can leave one behind before the server has learned of that closure.
   */
  private boolean awaitsClosure(Blocked waits) {
    boolean isCancelled = journal.cancellation(0) < Integer.MAX_VALUE;
    return runningClosures.stream().anyMatch(id -> isCancelled || waits.completions.contains(id));
  }

  /** Suspends a handler that waits for a result which cannot arrive in this attempt. */
  private void suspendIfBlocked() {
    if (blocked == null || finished || !requestEnded || awaitsClosure(blocked)) {
      return;
    }
    finish(
        Frame.of(
            MessageType.SUSPENSION,
            Suspension.newBuilder()
                .addAllWaitingCompletions(blocked.completions)
                .addAllWaitingSignals(blocked.signals)
                .addWaitingNamedSignals(SuspensionCheck.received(journal.notifications()))
                .build()));
  }

  @Override
  public void run(int completion, int failures) {
    if (!closures.add(completion)) {
      return;
    }
    runningClosures.add(completion);
    long nanos = process.closureBegins(Objects.requireNonNull(start).getDebugId(), completion);
    process.later(nanos, () -> closureEnded(completion, failures));
  }

  private void closureEnded(int completion, int failures) {
    runningClosures.remove(completion);
    if (finished || start == null) {
      return;
    }
    ProposeRunCompletion.Builder proposal =
        ProposeRunCompletion.newBuilder().setResultCompletionId(completion);
    if (failures == 0) {
      proposal.setValue(ByteString.copyFromUtf8(process.unique()));
    } else if (start.getRetryCountSinceLastStoredEntry() < failures) {
      process.count("closure failed");
      process.handlerFailed(start.getDebugId());
      Error.Builder error = Error.newBuilder().setCode(500).setMessage("the closure has failed");
      if (random.chance(0.3)) {
        error.setNextRetryDelay(random.between(0, 50));
      }
      finish(Frame.of(MessageType.ERROR, error.build()));
      flush();
      return;
    } else {
      process.count("closure gave up");
      proposal.setFailure(Failure.newBuilder().setCode(500).setMessage(process.unique()));
    }
    write(Frame.of(MessageType.PROPOSE_RUN_COMPLETION, proposal.build()));
    if (random.chance(0.1)) {
      // The closure has run twice, for example because its first run has timed out.
      process.count("second proposal of a result");
      proposal.clearResult().setValue(ByteString.copyFromUtf8(process.unique()));
      write(Frame.of(MessageType.PROPOSE_RUN_COMPLETION, proposal.build()));
    }
    suspendIfBlocked();
    flush();
  }
}
