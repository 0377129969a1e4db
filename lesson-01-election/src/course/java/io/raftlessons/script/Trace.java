package io.raftlessons.script;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/** The trace of a script. A message that goes to several servers is a single line. */
public final class Trace {
  /**
   * A line of the trace.
   *
   * @param events the number of recorded events when the line was written. An indented line belongs
   *     to the last of these events, and any other line belongs to the next event.
   */
  record Line(String text, int events) {
    boolean isDetail() {
      return text.startsWith(" ");
    }
  }

  private final IntSupplier events;
  private List<Line> lines = new ArrayList<>();
  private String lastRecipients = "";
  private String lastMessage = "";

  /**
   * Creates an empty trace.
   *
   * @param events returns the number of recorded events, or 0 if nothing is recorded
   */
  Trace(IntSupplier events) {
    this.events = events;
  }

  /** Adds a line for an event that reaches a server from outside. */
  public void event(String line) {
    add(new Line(line, events.getAsInt()));
  }

  /** Adds an indented line for a result of the last event. */
  public void detail(String line) {
    event("  " + line);
  }

  /** Adds a line that {@link #take} has removed. */
  void add(Line line) {
    lines.add(line);
    lastMessage = "";
  }

  void sent(String to, String message) {
    if (message.equals(lastMessage)) {
      lines.remove(lines.size() - 1);
      lastRecipients += " " + to;
    } else {
      lastRecipients = to;
    }
    detail("> " + lastRecipients + "  " + message);
    lastMessage = message;
  }

  int size() {
    return lines.size();
  }

  /** Removes the lines from an index on if they show no other result than sent messages. */
  void removeIfOnlyMessages(int from) {
    List<Line> last = lines.subList(from, lines.size());
    if (last.stream().allMatch(line -> !line.isDetail() || line.text().startsWith("  > "))) {
      while (lines.size() > from) {
        lines.remove(lines.size() - 1);
      }
    }
    lastMessage = "";
  }

  /** Removes all lines and returns them. */
  List<Line> take() {
    List<Line> taken = lines;
    lines = new ArrayList<>();
    lastMessage = "";
    return taken;
  }
}
