package io.raftlessons.course.trace;

import io.raftlessons.course.trace.Recording.Event;
import io.raftlessons.course.trace.Recording.Kind;
import io.raftlessons.course.trace.Recording.Message;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The last events of an unfinished recording, for the diagram of a play. The time that its methods
 * take does not depend on the length of the recording.
 */
public final class Excerpt {
  /** Maximum number of events in an excerpt. */
  public static final int MAX_EVENTS = 500;

  /**
   * The fields that the page draws. The excerpt keeps every event that changes one of these fields.
   */
  private static final List<String> DRAWN =
      List.of("role", "currentTerm", "leader", "log", "commitIndex", "persisted");

  private final RunRecorder recorder;
  private final Recording run;
  private final List<Event> events = new ArrayList<>();

  /** The fields of each server before the first of {@link #events}. */
  private final Map<String, Map<String, String>> before = new LinkedHashMap<>();

  /** Number of recorded events that {@link #update} has seen. */
  private int seen;

  public Excerpt(RunRecorder recorder) {
    this.recorder = recorder;
    run = recorder.soFar();
  }

  /**
   * Adds the events that were recorded after the last call, and forgets the oldest ones.
   *
   * @param withHeartbeats whether to add events that only send or answer heartbeats
   */
  public void update(boolean withHeartbeats) {
    for (; seen < run.size(); seen++) {
      Event event = run.events.get(seen);
      if (withHeartbeats || !isRoutine(event)) {
        events.add(event);
      }
    }
    while (events.size() > MAX_EVENTS) {
      Recording.apply(events.remove(0), before);
    }
  }

  private boolean isRoutine(Event event) {
    return (event.quiet || (event.label.isEmpty() && event.changed.isEmpty()))
        && event.notes.isEmpty()
        && DRAWN.stream().noneMatch(event.changed::containsKey)
        && messagesOf(event).allMatch(Excerpt::isRoutine);
  }

  /** In lesson 5, the answer to a heartbeat looks like any other acknowledgement. */
  private static boolean isRoutine(Message message) {
    return message.style.equals("hb")
        || (message.style.equals("ok") && message.envelope.hasSegmentMessage());
  }

  /** Returns the messages that an event receives and sends. */
  private Stream<Message> messagesOf(Event event) {
    return Stream.concat(Stream.of(event.message), event.sent.stream())
        .filter(number -> number >= 0)
        .map(run.messages::get);
  }

  /** Returns the data of the diagram, with the usual technical names of the messages. */
  public Map<String, Object> data(int count, boolean ok, Function<Envelope, String> words) {
    return data(count, ok, words, MessageText::label);
  }

  /**
   * Returns the data from which a page draws the diagram.
   *
   * @param count the maximum number of events
   * @param ok false if the last event breaks a rule
   * @param words returns the name of a message for beginners
   * @param label returns the technical name of a message
   */
  public Map<String, Object> data(
      int count, boolean ok, Function<Envelope, String> words, Function<Envelope, String> label) {
    int first = Math.max(0, events.size() - count);
    Map<String, Map<String, String>> state = new LinkedHashMap<>();
    before.forEach((node, fields) -> state.put(node, new LinkedHashMap<>(fields)));
    events.subList(0, first).forEach(event -> Recording.apply(event, state));
    List<Event> shown = withoutDoubleStarts(events.subList(first, events.size()), state);
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("nodes", run.nodes);
    json.put("geo", Geometry.json());
    json.put("verdict", ordered("ok", ok, "step", run.size() - 1));
    int from = shown.isEmpty() ? run.size() : shown.get(0).number;
    json.put("key", List.of(ordered("step", from, "state", state)));
    json.put("ev", shown.stream().map(event -> TraceJson.event(event, true)).toList());
    json.put("msg", messages(shown, words, label));
    json.put(
        "fault",
        recorder.faultsSoFar().stream()
            .filter(fault -> fault.to() < 0 || fault.to() > from)
            .map(TraceJson::fault)
            .toList());
    return json;
  }

  /**
   * Returns the events without redundant server starts. A start at the beginning of the excerpt is
   * applied to {@code state} and not shown. A later start is shown once, as the server's first
   * step, which also says what the server has read from disk.
   */
  private List<Event> withoutDoubleStarts(List<Event> all, Map<String, Map<String, String>> state) {
    List<Event> shown = new ArrayList<>();
    for (Event event : all) {
      boolean starts = event.kind == Kind.START || event.label.startsWith("starts:");
      if (starts && event.sent.isEmpty() && shown.stream().allMatch(e -> e.kind == Kind.SAY)) {
        Recording.apply(event, state);
      } else if (event.kind != Kind.START || !isFollowedByStartingStep(event)) {
        shown.add(event);
      }
    }
    return shown;
  }

  private boolean isFollowedByStartingStep(Event start) {
    return start.number + 1 < run.size()
        && run.events.get(start.number + 1).label.startsWith("starts:");
  }

  /** Returns the messages that the events send or receive, by their number. */
  private Map<String, Object> messages(
      List<Event> shown, Function<Envelope, String> words, Function<Envelope, String> label) {
    Map<String, Object> messages = new TreeMap<>();
    for (Event event : shown) {
      messagesOf(event)
          .forEach(
              m -> messages.computeIfAbsent("" + m.number, absent -> message(m, words, label)));
    }
    return messages;
  }

  private static Map<String, Object> message(
      Message message, Function<Envelope, String> words, Function<Envelope, String> label) {
    Map<String, Object> json = TraceJson.message(message);
    json.put("l", label.apply(message.envelope));
    json.put("words", words.apply(message.envelope));
    return json;
  }

  private static Map<String, Object> ordered(String key, Object value, String key2, Object value2) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put(key, value);
    map.put(key2, value2);
    return map;
  }
}
