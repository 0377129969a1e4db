package io.raftlessons.course.trace;

import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A recorded run. The events are in the order in which they happened, and the number of an event is
 * its index in the list.
 */
public final class Recording {
  /** The kind of an event. The filter of the page uses the same names. */
  public enum Kind {
    /** The server processes a message. */
    RECV,
    /** A timer of the server expires: the election timeout, or the time for the next heartbeat. */
    TIME,
    /** A local call reaches the server: a proposal, a read, or a change of the group. */
    CALL,
    /** A write is on disk, and the server sends the messages that waited for it. */
    SYNCED,
    START,
    CRASH,
    /** The server stops because of an error. */
    STOP,
    /** The simulation or a script causes a fault in the network or at a server. */
    FAULT,
    /** A comment by the author of the scenario. */
    SAY
  }

  /** An event of the run. */
  static final class Event {
    final int number;
    final long nanos;

    /** The server at which the event happens, or "" if it concerns the whole network. */
    final String node;

    final Kind kind;

    /** The number of the message that the server processes, or -1 if there is none. */
    int message = -1;

    /**
     * The number of an event that caused this one, or -1. The previous event of the same server is
     * not recorded as a cause.
     */
    int cause = -1;

    /** The new values of the fields that changed. */
    Map<String, String> changed = Map.of();

    /** The numbers of the messages that the server sends. */
    final List<Integer> sent = new ArrayList<>();

    /** Describes what the server writes to disk; empty if it writes nothing. */
    String disk = "";

    /** Ids of the rules that apply to the event. */
    final Set<String> rules = new TreeSet<>();

    /** Summarizes the event in a few words. */
    String label = "";

    /** Further details of the event. */
    final List<String> notes = new ArrayList<>();

    /** Whether the page hides the event at first, because it is a heartbeat or changes nothing. */
    boolean quiet;

    Event(int number, long nanos, String node, Kind kind) {
      this.number = number;
      this.nanos = nanos;
      this.node = node;
      this.kind = kind;
    }
  }

  /** A message, and whether it arrived. */
  static final class Message {
    final int number;
    final Envelope envelope;
    final String type;
    final String from;
    final String to;
    final int sentBy;

    /** Summarizes the message in a few words. */
    final String label;

    /** The CSS class that determines how the message is drawn. */
    final String style;

    /**
     * The numbers of the events that process the message; several if the message was duplicated.
     */
    final List<Integer> receivedBy = new ArrayList<>();

    /** Why the message or a copy of it was lost; empty if nothing was lost. */
    String lost = "";

    Message(int number, Envelope envelope, int sentBy) {
      this.number = number;
      this.envelope = envelope;
      this.sentBy = sentBy;
      type = MessageText.type(envelope);
      from = envelope.getFrom();
      to = envelope.getTo();
      label = MessageText.label(envelope);
      style = MessageText.style(envelope);
    }

    /** Returns the values of the message's fields, by name. */
    Map<String, String> fields() {
      return MessageText.fields(envelope);
    }

    /** Returns the fate of the message, such as {@code delivered} or {@code dropped}. */
    String fate() {
      if (receivedBy.isEmpty()) {
        return lost.isEmpty() ? "inflight" : "dropped";
      }
      return receivedBy.size() > 1 ? "dup" : "delivered";
    }
  }

  /**
   * A period during which there is a fault.
   *
   * @param from the number of the event that begins the fault
   * @param to the number of the event that ends the fault, or -1 if it lasts until the end of the
   *     run
   * @param nodes the servers that the fault affects; empty for all servers
   */
  record Fault(int from, int to, String kind, List<String> nodes, String text) {}

  /**
   * A call of a client.
   *
   * @param known whether the client received an answer
   * @param from the number of the event at which the client made the call
   * @param to the number of the event at which the client received the answer, or of the last event
   *     if it received none
   */
  record Call(String client, String text, boolean known, int from, int to) {}

  final List<String> nodes;
  final List<Event> events = new ArrayList<>();
  final List<Message> messages = new ArrayList<>();
  final List<Fault> faults = new ArrayList<>();
  final List<Call> calls = new ArrayList<>();

  Recording(List<String> nodes) {
    this.nodes = new ArrayList<>(nodes);
  }

  /** Returns the labels of all events, in their order. */
  public List<String> texts() {
    return events.stream().map(event -> event.label).toList();
  }

  /** Returns the number of events. */
  public int size() {
    return events.size();
  }

  /** Returns the fields of every server before an event. A server that is down has no fields. */
  Map<String, Map<String, String>> stateBefore(int event) {
    Map<String, Map<String, String>> state = new LinkedHashMap<>();
    nodes.forEach(node -> state.put(node, new LinkedHashMap<>()));
    events.subList(0, event).forEach(e -> apply(e, state));
    return state;
  }

  /** Applies the changes of an event to the state of the servers. */
  static void apply(Event event, Map<String, Map<String, String>> state) {
    if (event.node.isEmpty()) {
      return;
    }
    Map<String, String> fields = state.computeIfAbsent(event.node, node -> new LinkedHashMap<>());
    if (event.kind == Kind.CRASH || event.kind == Kind.STOP || event.kind == Kind.START) {
      fields.clear();
    }
    event.changed.forEach(
        (name, value) -> {
          if (value.isEmpty()) {
            fields.remove(name);
          } else {
            fields.put(name, value);
          }
        });
  }
}
