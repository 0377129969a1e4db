package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.services.machine.VirtualObject;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.SetStateCommand;
import io.raftlessons.cluster.services.sim.HandlerContext.Cancelled;
import io.raftlessons.cluster.services.sim.Program.Kind;
import io.raftlessons.cluster.services.sim.Program.Step;
import io.raftlessons.sim.Violation;
import java.io.Serial;
import java.util.Base64;
import java.util.HexFormat;
import java.util.function.LongSupplier;

/** Runs a {@link Program} as a handler. */
final class ScriptedHandler {
  /** The handler that runs programs. */
  static final String RUN = "run";

  /** The handler that returns the state of an object. It runs beside others. */
  static final String READ = "read";

  /** The service that runs a program once for each key. Only clients call it. */
  static final String WORKFLOW = "Flow";

  private static final String COUNT = "count";
  private static final String ADDED = "added";
  private static final String SCRATCH = "scratch";

  /** A terminal error of the handler. */
  static final class TerminalException extends Exception {
    @Serial private static final long serialVersionUID = 1;

    TerminalException(String message) {
      super(message, null, false, false);
    }
  }

  private final LongSupplier clockMillis;
  private final RunLimits limits;
  private final ProgramFailures failures;

  ScriptedHandler(LongSupplier clockMillis, RunLimits limits, ProgramFailures failures) {
    this.failures = failures;
    this.limits = limits;
    this.clockMillis = clockMillis;
  }

  /** Returns the state of an object: its counter, and the names of the steps that have added. */
  static String read(HandlerContext context) {
    return context.get(COUNT) + "|" + context.get(ADDED);
  }

  /** Returns the same as {@link #read}, from the state in a partition. */
  static Tally tallyOf(VirtualObject object) {
    return Tally.parse(textOf(object, COUNT), textOf(object, ADDED));
  }

  private static String textOf(VirtualObject object, String key) {
    ByteString value = object.values().get(key);
    return value == null ? "" : value.toStringUtf8();
  }

  /** Returns whether a command is a write after which its step writes again. */
  static boolean precedesAnotherWrite(Frame command) {
    if (command.type() != MessageType.SET_STATE) {
      return command.type() == MessageType.CLEAR_ALL_STATE;
    }
    try {
      return !SetStateCommand.parseFrom(command.content()).getKey().toStringUtf8().equals(COUNT);
    } catch (InvalidProtocolBufferException e) {
      throw new Violation("LogIsReadable", String.valueOf(e));
    }
  }

  /** Holds state for a moment, so that workflows compete for its room, and runs the program. */
  String runAsWorkflow(Program program, HandlerContext context) throws TerminalException {
    context.set(SCRATCH, program.label());
    try {
      context.await(context.sleep(clockMillis.getAsLong() + 100));
    } catch (Cancelled e) {
      throw new Violation("OnlyKnownFailures", "no client has cancelled " + program.label());
    }
    context.clear(SCRATCH);
    return run(program, context);
  }

  /** Returns the output, which contains the result of each step. */
  String run(Program program, HandlerContext context) throws TerminalException {
    if (!program.awakeable().isEmpty()) {
      context.completeAwakeable(program.awakeable(), program.label());
    }
    StringBuilder output = new StringBuilder(program.label());
    for (Step step : program.steps()) {
      if (step.kind() == Kind.FAILURE) {
        throw new TerminalException(output + " fails");
      }
      output.append(' ');
      try {
        output.append(run(step, context));
      } catch (Cancelled e) {
        output.append("cancelled"); // The handler continues with the next step.
      }
    }
    return output.toString();
  }

  private String run(Step step, HandlerContext context) throws Cancelled {
    return switch (step.kind()) {
      case ADD -> add(step, context, false);
      case REPLACE -> add(step, context, true);
      case SCRATCH -> scratch(step, context);
      case CLOSURE -> text(context.await(context.run(step.name(), 0)));
      case FAILING_CLOSURE -> text(context.await(context.run(step.name(), (int) step.number())));
      case SLEEP -> text(context.await(context.sleep(clockMillis.getAsLong() + step.number())));
      case RACE -> race(step, context);
      case CALL -> resultOf(step.call(), context.await(context.call(step.call())));
      case SEND -> {
        boolean later = step.number() % 2 == 0;
        context.send(step.call(), later ? SimulatedServices.START_MILLIS + 12 * step.number() : 0);
        yield "sent";
      }
      case ATTACH -> attach(step, context);
      case AWAKEABLE -> {
        int signal = context.awakeable();
        context.send(step.call().completing(awakeableId(context.invocationId(), signal)), 0);
        yield awaitAwakeable(step, signal, context);
      }
      case FAILURE -> throw new IllegalStateException("a failure ends the handler");
    };
  }

  private String race(Step step, HandlerContext context) throws Cancelled {
    int closure = context.run(step.name(), 0);
    int timer = context.sleep(clockMillis.getAsLong() + step.number() / 10);
    Completion first = context.await(closure, timer);
    if (first.getCompletionId() == closure || step.number() % 2 == 0) {
      return text(first);
    }
    context.await(context.sleep(clockMillis.getAsLong() + 5 * step.number()));
    return text(context.await(closure));
  }

  private String awaitAwakeable(Step step, int signal, HandlerContext context) throws Cancelled {
    if (!limits.hasSmallJournals()) {
      return resultOf(step.call(), context.awaitAwakeable(signal));
    }
    // The callee may fail at the limit, or need the room that this call holds while it waits.
    Completion result =
        context.awaitAwakeable(signal, context.sleep(clockMillis.getAsLong() + 1_000));
    return result.hasVoid() ? "timeout" : resultOf(step.call(), result);
  }

  private static String add(Step step, HandlerContext context, boolean clears) {
    String count = context.get(COUNT);
    String added = context.get(ADDED);
    if (clears) {
      context.clearAll();
    }
    context.set(ADDED, added + step.name() + " ");
    context.set(COUNT, Integer.toString((count.isEmpty() ? 0 : Integer.parseInt(count)) + 1));
    return count;
  }

  private String scratch(Step step, HandlerContext context) {
    String left = context.get(SCRATCH);
    // A limit or a kill can end a call before that call has cleared its value.
    if (!failures.mayHaveSkipped(left)) {
      demandEqual(step, "", left);
    }
    context.set(SCRATCH, step.name());
    demandEqual(step, step.name(), context.get(SCRATCH));
    context.clear(SCRATCH);
    demandEqual(step, "", context.get(SCRATCH));
    return "ok";
  }

  private static void demandEqual(Step step, String written, String read) {
    if (!read.equals(written)) {
      throw new Violation(
          "HandlerReadsItsWrites",
          "%s has written \"%s\", but reads \"%s\"".formatted(step.name(), written, read));
    }
  }

  private String attach(Step step, HandlerContext context) throws Cancelled {
    String id = context.await(context.send(step.call(), 0)).getInvocationId();
    Completion now = context.await(context.output(MessageType.GET_INVOCATION_OUTPUT, id));
    if (!now.hasVoid()) {
      resultOf(step.call(), now);
    }
    return resultOf(step.call(), context.await(context.output(MessageType.ATTACH_INVOCATION, id)));
  }

  /** Returns the text of a result, which must be that of this call. */
  private String resultOf(Program callee, Completion result) {
    String text = text(result);
    boolean isEvicted =
        limits.evictsOutputs()
            && (result.getFailure().getCode() == 410 || text.contains("its output was deleted"));
    if (isEvicted || limits.isNamedBy(text)) {
      return "limit";
    }
    if (!text.split(" ", -1)[0].equals(callee.label())) {
      throw new Violation("CallerGetsItsResult", callee.label() + " has the result " + result);
    }
    return "called";
  }

  private static String text(Completion result) {
    return result.hasFailure()
        ? result.getFailure().getMessage()
        : result.getValue().getContent().toStringUtf8();
  }

  private static String awakeableId(ByteString invocation, int signal) {
    byte[] bytes =
        HexFormat.of()
            .parseHex(
                HexFormat.of().formatHex(invocation.toByteArray()) + "%08x".formatted(signal));
    return "sign_1" + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
