package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.AttachInvocationCommand;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.ClearStateCommand;
import io.raftlessons.cluster.services.protocol.wire.CompleteAwakeableCommand;
import io.raftlessons.cluster.services.protocol.wire.CompletePromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.OneWayCallCommand;
import io.raftlessons.cluster.services.protocol.wire.PeekPromiseCommand;
import io.raftlessons.cluster.services.protocol.wire.RunCommand;
import io.raftlessons.cluster.services.protocol.wire.SetStateCommand;
import io.raftlessons.cluster.services.protocol.wire.SleepCommand;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.protocol.wire.StateEntry;
import io.raftlessons.cluster.services.protocol.wire.Value;
import io.raftlessons.sim.Violation;
import java.io.Serial;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The interface between a scripted handler and its journal, as an SDK provides it. The handler runs
 * from its beginning each time that a result has arrived. Each command must equal the one that the
 * journal contains at this place. The first command that the journal lacks is sent to the server.
 */
final class HandlerContext {
  /** The first signal that the server treats as the result of an awakeable. */
  private static final int FIRST_AWAKEABLE = 17;

  /** Does what belongs to the attempt and not to the handler. */
  interface Attempt {
    /** Sends a new command to the server. */
    void send(Frame command);

    /** Starts a closure, unless it has been started in this attempt. */
    void run(int completion, int failures);
  }

  /** Thrown if the handler needs a result that has not arrived. */
  static final class Blocked extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;
    final transient List<Integer> completions;
    final transient List<Integer> signals;

    Blocked(List<Integer> completions, List<Integer> signals) {
      super("waits for " + completions + " and signals " + signals, null, false, false);
      this.completions = completions;
      this.signals = signals;
    }
  }

  /** Thrown where the handler waits, if the invocation was cancelled. */
  static final class Cancelled extends Exception {
    @Serial private static final long serialVersionUID = 1;

    Cancelled() {
      super("cancelled", null, false, false);
    }
  }

  private final String deployment;
  private final KnownJournal journal;
  private final Attempt attempt;
  private final Start start;
  private final Map<String, ByteString> state = new TreeMap<>();

  /** How many commands the handler has repeated or sent. The first entry is its input. */
  private int position = 1;

  private int lastCompletion;
  private int lastAwakeable = FIRST_AWAKEABLE - 1;
  private int cancellations;

  /**
   * @param deployment names the version of the handler's code. Closures contain it, so a journal
   *     fits only one version
   */
  HandlerContext(String deployment, KnownJournal journal, Start start, Attempt attempt) {
    this.deployment = deployment;
    this.journal = journal;
    this.start = start;
    this.attempt = attempt;
    for (StateEntry entry : start.getStateMapList()) {
      state.put(entry.getKey().toStringUtf8(), entry.getValue());
    }
  }

  /** Repeats or sends a command. Returns the one that is in the journal. */
  Frame command(int type, MessageLite message) {
    Frame command = Frame.of(type, message);
    if (position == journal.commands.size()) {
      journal.commands.add(command);
      attempt.send(command);
    }
    Frame stored = journal.commands.get(position);
    // The time of a timer and the state that was read differ between attempts.
    boolean mayDiffer = type == MessageType.SLEEP || type == MessageType.GET_EAGER_STATE;
    if (stored.type() != type || !(mayDiffer || stored.content().equals(command.content()))) {
      throw new Violation(
          "JournalFitsHandler",
          String.format(
              Locale.ROOT,
              "%s repeats command %d as type 0x%04X %s, but the journal has type 0x%04X %s",
              start.getDebugId(),
              position,
              type,
              command.content().toStringUtf8(),
              stored.type(),
              stored.content().toStringUtf8()));
    }
    position++;
    return stored;
  }

  /** Returns a value of the object's state; "" if there is none. */
  String get(String key) {
    ByteString now = state.getOrDefault(key, ByteString.EMPTY);
    // The server stores this command without reading it, so it may have the fields of another one.
    Frame stored = command(MessageType.GET_EAGER_STATE, entry(key, now));
    try {
      return SetStateCommand.parseFrom(stored.content()).getValue().getContent().toStringUtf8();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  void set(String key, String value) {
    ByteString bytes = ByteString.copyFromUtf8(value);
    command(MessageType.SET_STATE, entry(key, bytes));
    state.put(key, bytes);
  }

  private static SetStateCommand entry(String key, ByteString value) {
    return SetStateCommand.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(Value.newBuilder().setContent(value))
        .build();
  }

  void clear(String key) {
    command(
        MessageType.CLEAR_STATE,
        ClearStateCommand.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    state.remove(key);
  }

  void clearAll() {
    command(MessageType.CLEAR_ALL_STATE, ClearStateCommand.getDefaultInstance());
    state.clear();
  }

  /**
   * Starts a closure.
   *
   * @param failures how often it fails before it gives up; 0 if it succeeds
   * @return its completion id
   */
  int run(String name, int failures) {
    int completion = announce(name);
    start(completion, failures);
    return completion;
  }

  /** Creates a closure without starting it, and returns its completion id. */
  int announce(String name) {
    int completion = ++lastCompletion;
    command(
        MessageType.RUN,
        RunCommand.newBuilder()
            .setResultCompletionId(completion)
            .setName(name + " of " + deployment)
            .build());
    return completion;
  }

  /** Starts a closure that was announced, unless its result is stored. */
  void start(int completion, int failures) {
    if (journal.completion(completion) == null) {
      attempt.run(completion, failures);
    }
  }

  /** Starts a timer and returns its completion id. */
  int sleep(long wakeUpTime) {
    int completion = ++lastCompletion;
    command(
        MessageType.SLEEP,
        SleepCommand.newBuilder()
            .setResultCompletionId(completion)
            .setWakeUpTime(wakeUpTime)
            .build());
    return completion;
  }

  /** Calls a handler and returns the completion id of its output. */
  int call(Program callee) {
    return call(
        CallCommand.newBuilder()
            .setServiceName(callee.target().service())
            .setKey(callee.target().key())
            .setHandlerName(ScriptedHandler.RUN)
            .setParameter(callee.input()));
  }

  /**
   * Calls a handler that needs no key and no input, and returns the completion id of its output.
   */
  int call(String service, String handler) {
    return call(CallCommand.newBuilder().setServiceName(service).setHandlerName(handler));
  }

  private int call(CallCommand.Builder call) {
    int id = ++lastCompletion;
    int output = ++lastCompletion;
    command(
        MessageType.CALL,
        call.setInvocationIdNotificationIdx(id).setResultCompletionId(output).build());
    return output;
  }

  /** Calls a handler without waiting, and returns the completion id of the invocation's id. */
  int send(Program callee, long invokeTime) {
    int id = ++lastCompletion;
    command(
        MessageType.ONE_WAY_CALL,
        OneWayCallCommand.newBuilder()
            .setServiceName(callee.target().service())
            .setKey(callee.target().key())
            .setHandlerName(ScriptedHandler.RUN)
            .setParameter(callee.input())
            .setInvokeTime(invokeTime)
            .setInvocationIdNotificationIdx(id)
            .build());
    return id;
  }

  /**
   * Asks for the output of an invocation, and returns the completion id.
   *
   * @param type ATTACH_INVOCATION to wait for the output, or GET_INVOCATION_OUTPUT
   */
  int output(int type, String invocation) {
    int completion = ++lastCompletion;
    command(
        type,
        AttachInvocationCommand.newBuilder()
            .setInvocationId(invocation)
            .setResultCompletionId(completion)
            .build());
    return completion;
  }

  /** Gives a promise its result, and returns the completion id of the confirmation. */
  int completePromise(String name, String value) {
    int completion = ++lastCompletion;
    command(
        MessageType.COMPLETE_PROMISE,
        CompletePromiseCommand.newBuilder()
            .setKey(name)
            .setCompletionValue(Value.newBuilder().setContent(ByteString.copyFromUtf8(value)))
            .setResultCompletionId(completion)
            .build());
    return completion;
  }

  /** Asks whether a promise has a result, and returns the completion id. */
  int peekPromise(String name) {
    int completion = ++lastCompletion;
    command(
        MessageType.PEEK_PROMISE,
        PeekPromiseCommand.newBuilder().setKey(name).setResultCompletionId(completion).build());
    return completion;
  }

  /** Creates an awakeable and returns its signal. */
  int awakeable() {
    return ++lastAwakeable;
  }

  ByteString invocationId() {
    return start.getId();
  }

  void completeAwakeable(String id, String value) {
    command(
        MessageType.COMPLETE_AWAKEABLE,
        CompleteAwakeableCommand.newBuilder()
            .setAwakeableId(id)
            .setValue(Value.newBuilder().setContent(ByteString.copyFromUtf8(value)))
            .build());
  }

  /** Waits for the first of these completions. */
  Completion await(Integer... completions) throws Cancelled {
    KnownJournal.Arrived first = null;
    for (int id : completions) {
      first = earlier(first, journal.completion(id));
    }
    return await(first, new Blocked(Arrays.asList(completions), List.of(KnownJournal.CANCEL)));
  }

  Completion awaitAwakeable(int signal) throws Cancelled {
    return await(
        journal.awakeable(signal), new Blocked(List.of(), List.of(KnownJournal.CANCEL, signal)));
  }

  /** Waits for an awakeable or a timer, whichever is first. */
  Completion awaitAwakeable(int signal, int timer) throws Cancelled {
    return await(
        earlier(journal.awakeable(signal), journal.completion(timer)),
        new Blocked(List.of(timer), List.of(KnownJournal.CANCEL, signal)));
  }

  private static KnownJournal.@Nullable Arrived earlier(
      KnownJournal.@Nullable Arrived a, KnownJournal.@Nullable Arrived b) {
    return a == null || (b != null && b.position() < a.position()) ? b : a;
  }

  private Completion await(KnownJournal.@Nullable Arrived arrived, Blocked blocked)
      throws Cancelled {
    // The order in the journal decides, so every attempt comes to the same result.
    int cancelled = journal.cancellation(cancellations);
    if (cancelled < (arrived == null ? Integer.MAX_VALUE : arrived.position())) {
      cancellations++;
      throw new Cancelled();
    }
    if (arrived == null) {
      throw blocked;
    }
    return arrived.result();
  }
}
