package io.raftlessons.course.trace;

import io.raftlessons.core.Effect;
import io.raftlessons.core.Effect.SaveHardState;
import io.raftlessons.core.Effect.SendAfterSync;
import io.raftlessons.core.Effect.SendNow;
import io.raftlessons.core.Effect.Write;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.course.trace.Recording.Event;
import io.raftlessons.course.trace.Recording.Kind;
import io.raftlessons.course.trace.Recording.Message;
import io.raftlessons.sim.ClientCall;
import io.raftlessons.sim.Recorder;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.sim.Trace;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Records a simulated run or a script as a {@link Recording}. */
public final class RunRecorder implements Recorder {
  /** Names of the fields that every heartbeat changes. */
  private static final Set<String> COUNTERS = Set.of("roundsAt", "confirmed");

  /** Matches the number that every heartbeat increases in the leader's record of a follower. */
  private static final Pattern ROUND = Pattern.compile(" round \\d+$");

  /** Matches the text that ends a call, such as "tells the client of x: ...". */
  private static final Pattern ANSWER =
      Pattern.compile("tells the (client|reader|operator) .*?(\\S+): (.*)");

  private final Recording recording;
  private final LongSupplier tasks;
  private final LongSupplier clock;

  /**
   * For each message, the number of the event whose step created it. Messages are compared by
   * identity, because a message remains the same object until it is delivered or lost.
   */
  private final Map<Envelope, Integer> madeBy = new IdentityHashMap<>();

  /** For each message that was sent, its number in the recording. */
  private final Map<Envelope, Integer> numbers = new IdentityHashMap<>();

  /** The fields of each server after its last step. */
  private final Map<String, Map<String, String>> state = new TreeMap<>();

  /** The last event of each server. */
  private final Map<String, Event> newest = new TreeMap<>();

  /** For each server, the task to which its last event belongs. */
  private final Map<String, Long> taskOfNewest = new TreeMap<>();

  /** Numbers of the messages that have reached their receiver. */
  private final Set<Integer> arrived = new TreeSet<>();

  /** Why messages were lost that the recording does not contain yet. */
  private final Map<Envelope, String> lostEarly = new IdentityHashMap<>();

  /** For each server, the messages that it sent before the step that created them was reported. */
  private final Map<String, List<Envelope>> early = new TreeMap<>();

  /** For each server, the call that its next step handles. */
  private final Map<String, String> calls = new TreeMap<>();

  /** Calls that have no answer yet. */
  private final List<Open> open = new ArrayList<>();

  private record Open(String what, String command, int from) {}

  private final FaultBands bands;

  /** Time of the last event in nanoseconds. */
  private long now;

  /**
   * Creates a recorder.
   *
   * @param tasks returns the number of tasks that have run; events during the same task belong
   *     together
   * @param clock returns the virtual time in nanoseconds
   */
  public RunRecorder(List<String> nodes, LongSupplier tasks, LongSupplier clock) {
    recording = new Recording(nodes);
    bands = new FaultBands(recording);
    this.tasks = tasks;
    this.clock = clock;
  }

  /** Starts to record a simulated world. */
  public static RunRecorder of(SimWorld world) {
    RunRecorder recorder = new RunRecorder(world.ids(), world::events, world::now);
    world.record(recorder);
    return recorder;
  }

  /** Returns the number of recorded events. */
  public int events() {
    return recording.events.size();
  }

  /** Returns the unfinished recording, to which this recorder adds further events. */
  Recording soFar() {
    return recording;
  }

  /** Returns the faults that have ended, and the cuts that still last. */
  List<Recording.Fault> faultsSoFar() {
    return bands.soFar();
  }

  /** Completes the recording after the end of the run and returns it. */
  public Recording recording(List<ClientCall> clientCalls) {
    for (String node : List.copyOf(early.keySet())) {
      leftWithoutStep(node);
    }
    for (int number : arrived) {
      Message message = recording.messages.get(number);
      if (message.receivedBy.isEmpty() && message.lost.isEmpty()) {
        message.lost = "it arrived, but the server went down";
      }
    }
    bands.end();
    for (Event event : recording.events) {
      event.quiet &=
          event.sent.stream().allMatch(m -> recording.messages.get(m).style.equals("hb"));
    }
    for (Open call : open) {
      String text = call.command() + " " + call.what();
      recording.calls.add(new Recording.Call("client", text, false, call.from(), last()));
    }
    for (ClientCall call : clientCalls) {
      recording.calls.add(
          new Recording.Call(
              call.client(),
              call.text(),
              call.known(),
              firstFrom(call.fromNanos()),
              firstFrom(call.toNanos())));
    }
    return recording;
  }

  /**
   * Returns the number of the first event at or after a time, or of the last event if there is
   * none.
   */
  private int firstFrom(long nanos) {
    int low = 0;
    int high = last();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (recording.events.get(middle).nanos < nanos) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Adds a comment by the author of the scenario. An empty line separates paragraphs. */
  public void say(List<String> lines) {
    for (String paragraph : String.join("\n", lines).split("\n\n")) {
      if (!paragraph.isBlank()) {
        add("", Kind.SAY).label = paragraph.replace('\n', ' ').strip();
      }
    }
  }

  /**
   * Records a command of a script if it changes the network. The effects of other commands appear
   * as events of the servers.
   */
  public void does(String command, String text) {
    if (command.equals("cut") || command.equals("heal")) {
      Event event = add("", Kind.FAULT);
      event.label = text;
      bands.add(event, text);
    }
  }

  /** Records a local call. The next step of the server handles this call. */
  public void called(String server, String command, List<String> args) {
    String what = args.get(args.size() - 1);
    calls.put(server, command + " " + what);
    open.add(new Open(what, command, recording.events.size()));
  }

  /** Adds an event for a local call that caused no step of the server. */
  public void calledWithoutStep(String server) {
    String call = calls.remove(server);
    if (call != null) {
      add(server, Kind.CALL).label = call;
    }
  }

  /**
   * Adds a detail to the last event of a server. If the text answers a call, the call ends here.
   */
  public void told(String server, String text) {
    Event event = newest.get(server);
    if (event != null) {
      event.notes.add(text);
    }
    closeCall(text);
  }

  /** Ends a call if the text answers it. */
  private void closeCall(String text) {
    Matcher answer = ANSWER.matcher(text);
    if (answer.matches()) {
      open.removeIf(call -> call.what().equals(answer.group(2)) && close(call, answer));
    }
  }

  private boolean close(Open call, Matcher answer) {
    String text = call.command() + " " + call.what() + " -> " + answer.group(3);
    recording.calls.add(
        new Recording.Call(
            answer.group(1), text, true, call.from(), Math.max(call.from(), last())));
    return true;
  }

  /** Adds a server that joins after the start of the run. */
  public void joined(String node) {
    if (!recording.nodes.contains(node)) {
      recording.nodes.add(node);
    }
  }

  @Override
  public void stepped(String server, RaftCore core, Object input, Effects effects) {
    Map<String, String> before = state.getOrDefault(server, Map.of());
    Event event = stepped(server, input, core.describe());
    event.rules.addAll(Rules.of(input, before, event.changed, effects));
    if (input.equals("hung sync")) {
      event.notes.add("its disk hangs");
    }
    List<String> writes = new ArrayList<>();
    for (Effect effect : effects.list()) {
      if (effect instanceof SendNow send) {
        madeBy.put(send.envelope(), event.number);
      } else if (effect instanceof SendAfterSync send) {
        madeBy.put(send.envelope(), event.number);
      } else if (effect instanceof Write write) {
        writes.add(inWords(write));
      }
    }
    event.disk = String.join("; ", writes);
    event.label = Labels.of(input, before, event.changed, effects);
    event.quiet = isQuiet(event, input, effects);
    complete(server, event);
  }

  /** Records a step of a server that has no {@link RaftCore}. */
  public void stepped(String server, DescribedStep step) {
    Event event = stepped(server, step.input(), step.state());
    event.rules.addAll(step.rules());
    step.sent().forEach(message -> madeBy.put(message, event.number));
    event.disk = String.join("; ", step.writes());
    event.label = String.join("; ", step.done());
    event.quiet =
        step.done().isEmpty()
            && step.sent().stream().allMatch(MessageText::isHeartbeat)
            && (!(step.input() instanceof Envelope message) || MessageText.isHeartbeat(message));
    complete(server, event);
    step.done().forEach(this::closeCall);
  }

  /** Adds the event of a step, with its message and the fields that it changes. */
  private Event stepped(String server, Object input, String description) {
    Map<String, String> after = Fields.of(description);
    Event event = add(server, kind(input));
    event.changed = Fields.difference(state.getOrDefault(server, Map.of()), after);
    state.put(server, after);
    Integer number = input instanceof Envelope message ? numbers.get(message) : null;
    if (number != null) {
      event.message = number;
      event.cause = recording.messages.get(number).sentBy;
      recording.messages.get(number).receivedBy.add(event.number);
    }
    return event;
  }

  /** Adds to the event of a step the call that it handles and the messages that left early. */
  private void complete(String server, Event event) {
    String call = event.kind == Kind.CALL ? calls.remove(server) : null;
    if (call != null) {
      event.label = call + (event.label.isEmpty() ? "" : ": " + event.label);
      event.quiet = false;
    }
    List<Envelope> left = early.remove(server);
    if (left != null) {
      left.forEach(message -> sent(event, message));
      event.label = event.label.isEmpty() ? "on disk" : event.label;
    }
  }

  private static Kind kind(Object input) {
    if (input instanceof Envelope) {
      return Kind.RECV;
    }
    return switch ((String) input) {
      case "time", "start", "hung sync" -> Kind.TIME;
      case "synced" -> Kind.SYNCED;
      default -> Kind.CALL;
    };
  }

  private static String inWords(Write write) {
    if (write instanceof SaveHardState save) {
      String vote = save.state().getVotedFor();
      return "currentTerm="
          + save.state().getCurrentTerm()
          + " votedFor="
          + (vote.isEmpty() ? "-" : vote);
    }
    return MessageText.effect(write);
  }

  /** Returns whether a step only sends or answers heartbeats, or changes nothing. */
  private static boolean isQuiet(Event event, Object input, Effects effects) {
    for (String field : event.changed.keySet()) {
      if (!COUNTERS.contains(field) && !ROUND.matcher(event.changed.get(field)).find()) {
        return false;
      }
    }
    if (input instanceof Envelope message && !MessageText.isHeartbeat(message)) {
      return false;
    }
    for (Effect effect : effects.list()) {
      if ((effect instanceof SendNow now && !MessageText.isHeartbeat(now.envelope()))
          || (effect instanceof SendAfterSync late && !MessageText.isHeartbeat(late.envelope()))
          || effect instanceof Write) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void happened(Trace.Event event) {
    Envelope message = event.message();
    switch (event.kind()) {
      case SEND -> {
        if (message != null) {
          left(message);
        }
      }
      case LOSE -> {
        if (message != null) {
          lost(message, event.text());
        }
      }
      case RECEIVE -> {
        Integer number = message == null ? null : numbers.get(message);
        if (number != null) {
          arrived.add(number);
        }
      }
      case ROLE -> {} // the event of the server's step shows the new role
      case CRASH -> down(event, Kind.CRASH);
      case STOPPED -> down(event, Kind.STOP);
      case START -> down(event, Kind.START);
      case FAULT -> {
        Event fault = add(event.server(), Kind.FAULT);
        fault.label = event.text();
        bands.add(fault, event.text());
      }
    }
  }

  private void down(Trace.Event event, Kind kind) {
    down(event.server(), kind, event.text());
  }

  /** Records that a server starts, crashes or stops. */
  public void down(String server, Kind kind, String text) {
    leftWithoutStep(server);
    add(server, kind).label = text;
    state.remove(server);
  }

  /** Records that a server sends a message. */
  public void left(Envelope message) {
    String server = message.getFrom();
    Event event = newest.get(server);
    Long task = taskOfNewest.get(server);
    if (event != null && task != null && task == tasks.getAsLong()) {
      sent(event, message);
    } else {
      early.computeIfAbsent(server, s -> new ArrayList<>()).add(message);
    }
  }

  /**
   * Adds an event for messages that a server sent although the step that created them was never
   * reported. This happens if the server stops, or if another event at the server comes first.
   */
  private void leftWithoutStep(String server) {
    List<Envelope> left = early.remove(server);
    if (left != null) {
      Event event = add(server, Kind.SYNCED);
      event.label = "sends";
      left.forEach(message -> sent(event, message));
    }
  }

  private void sent(Event by, Envelope message) {
    int number = recording.messages.size();
    recording.messages.add(new Message(number, message, by.number));
    numbers.put(message, number);
    String why = lostEarly.remove(message);
    if (why != null) {
      recording.messages.get(number).lost = why;
    }
    by.sent.add(number);
    Integer maker = madeBy.get(message);
    if (maker != null && maker != by.number && by.cause < 0) {
      by.cause = maker;
    }
  }

  /** Records that a message or a copy of it will not arrive. */
  public void lost(Envelope message, String why) {
    Integer number = numbers.get(message);
    if (number == null) {
      lostEarly.put(message, why); // the recording does not contain this message yet
    } else {
      Message lost = recording.messages.get(number);
      lost.lost = why;
    }
  }

  private Event add(String node, Kind kind) {
    List<Envelope> left = early.get(node);
    if (left != null && kind != Kind.SYNCED) {
      leftWithoutStep(node);
    }
    // While a server waits for its disk, its clock is ahead of the clocks of the others. The
    // recording keeps the order of the events, so the time of an event must not be before that of
    // the previous one.
    now = Math.max(now, clock.getAsLong());
    Event event = new Event(recording.events.size(), now, node, kind);
    recording.events.add(event);
    newest.put(node, event);
    taskOfNewest.put(node, tasks.getAsLong());
    return event;
  }

  private int last() {
    return recording.events.size() - 1;
  }
}
