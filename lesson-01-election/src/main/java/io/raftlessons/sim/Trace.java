package io.raftlessons.sim;

import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.Envelope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of a run, or only the newest ones if there are more than the limit. */
@Internal
public final class Trace {
  /** The kinds of events. */
  public enum Kind {
    SEND,
    RECEIVE,
    LOSE,
    /** The role, the term or the known leader changed in a step. */
    ROLE,
    CRASH,
    START,
    STOPPED,
    FAULT
  }

  /**
   * One event.
   *
   * @param step the number of the world's event in which it happened
   * @param nanos virtual time
   * @param server the server at which it happened; "" for the world itself
   * @param message the message that was sent, received or lost; else null
   * @param text a description for readers
   */
  public record Event(
      long step, long nanos, String server, Kind kind, @Nullable Envelope message, String text) {}

  private final int limit;
  private final ArrayDeque<Event> events = new ArrayDeque<>();

  Trace(int limit) {
    this.limit = limit;
  }

  void add(Event event) {
    if (events.size() == limit) {
      events.removeFirst();
    }
    events.addLast(event);
  }

  /** Describes the state of a server after a change. */
  static String text(RoleChanged change) {
    String leader = change.leader().isEmpty() ? "?" : change.leader();
    return change.role() + " t" + change.term() + " leader " + leader;
  }

  /** Returns the events, oldest first. */
  public List<Event> events() {
    return new ArrayList<>(events);
  }
}
