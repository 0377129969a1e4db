package io.raftlessons.cluster.services.monitor;

import io.raftlessons.cluster.services.machine.Invocation;
import io.raftlessons.runtime.EventLoop;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one kind of event, such as the first failure of a call. Each handler gets a few lines a
 * minute, and one more line that counts the rest. The given loop owns this object's state.
 */
final class FailureLog {
  private static final int LINES_PER_MINUTE = 5;
  private static final long MINUTE_NANOS = 60_000_000_000L;
  private static final int MAX_TEXT_LENGTH = 300;

  /** Characters that end a line, control a terminal, or change the direction of the text. */
  private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]+");

  private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

  private final EventLoop loop;
  private final String event;
  private final String command;

  /** Number of events of each handler in the minute that began with the first of them. */
  private final Map<HandlerName, Integer> events = new TreeMap<>();

  /**
   * @param event completes the sentence "7 more calls ..."
   * @param command the command that lists such calls
   */
  FailureLog(EventLoop loop, String event, String command) {
    this.loop = loop;
    this.event = event;
    this.command = command;
  }

  /**
   * Logs a line about a call and its last error, unless its handler has had too many lines in this
   * minute.
   *
   * @param handler the name under which the lines are counted
   * @param what completes the sentence "call ID of SERVICE/HANDLER ..."
   */
  void add(HandlerName handler, Invocation call, String what) {
    add(
        handler,
        call.id(),
        HandlerName.of(call),
        what + ". Error: " + oneLine(call.state().getLastError()));
  }

  /** Does the same for the call with this id and this name, without its last error. */
  void add(HandlerName handler, String id, HandlerName name, String what) {
    int count = events.merge(handler, 1, Integer::sum);
    if (count == 1) {
      loop.schedule(MINUTE_NANOS, () -> endMinute(handler));
    }
    if (count <= LINES_PER_MINUTE) {
      LOG.warn("call {} of {} {}", id, oneLine(name.toString()), what);
    }
  }

  private void endMinute(HandlerName handler) {
    int omitted = events.getOrDefault(handler, 0) - LINES_PER_MINUTE;
    events.remove(handler);
    if (omitted > 0) {
      LOG.warn(
          "{} more calls of {} {} in the last minute; '{}' lists the calls",
          omitted,
          oneLine(handler.toString()),
          event,
          command);
    }
  }

  /** Shortens a text of a service, and makes sure that it cannot forge a line of the log. */
  static String oneLine(String text) {
    String plain = CONTROLS.matcher(text).replaceAll(" ").strip();
    return plain.length() <= MAX_TEXT_LENGTH ? plain : plain.substring(0, MAX_TEXT_LENGTH) + "...";
  }
}
