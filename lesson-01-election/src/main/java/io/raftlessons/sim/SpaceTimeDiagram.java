package io.raftlessons.sim;

import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.PreVote;
import io.raftlessons.wire.RequestVote;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Draws a run as text, with one column for each server and time from top to bottom. {@code >n2} is
 * a message that is sent to n2, {@code n1>} a message that arrives from n1, {@code x} a lost
 * message and {@code *} a change of role.
 */
final class SpaceTimeDiagram {
  private static final int WIDTH = 30;

  private SpaceTimeDiagram() {}

  /** Draws the newest {@code rows} events. */
  public static String draw(List<String> servers, List<Trace.Event> events, int rows) {
    List<Trace.Event> newest = events.subList(Math.max(0, events.size() - rows), events.size());
    return draw(
        "ms", servers, newest, event -> String.format(Locale.ROOT, "%.3f", event.nanos() / 1e6));
  }

  /** Draws events without a time. The first column has the number of the step. */
  public static String drawSteps(List<String> servers, List<Trace.Event> events) {
    return draw("step", servers, events, event -> Long.toString(event.step()));
  }

  private static String draw(
      String unit,
      List<String> servers,
      List<Trace.Event> events,
      Function<Trace.Event, String> when) {
    StringBuilder text = new StringBuilder(String.format("%12s  ", unit));
    for (String server : servers) {
      text.append(pad(server));
    }
    text.append('\n');
    for (Trace.Event event : events) {
      text.append(String.format("%12s  ", when.apply(event)));
      int column = servers.indexOf(event.server());
      if (column < 0) {
        text.append("== ").append(event.text());
      } else {
        text.append(" ".repeat(column * WIDTH)).append(cell(event));
      }
      text.append('\n');
    }
    return text.toString();
  }

  private static String cell(Trace.Event event) {
    Envelope message = event.message();
    if (message == null) {
      return (event.kind() == Trace.Kind.ROLE ? "* " : "! ") + event.text();
    }
    return switch (event.kind()) {
      case SEND -> ">" + message.getTo() + " " + brief(message);
      case RECEIVE -> message.getFrom() + "> " + brief(message);
      default -> "x " + message.getFrom() + ">" + message.getTo() + " " + brief(message);
    };
  }

  private static String pad(String text) {
    return String.format("%-" + WIDTH + "s", text);
  }

  /** Returns a short text for a message: its kind, its term and its most important fields. */
  public static String brief(Envelope m) {
    String term = " t" + m.getTerm();
    return switch (m.getBodyCase()) {
      case PRE_VOTE -> "PreVote" + term + lastLog(m.getPreVote());
      case PRE_VOTE_REPLY -> "PreVote" + yes(m.getPreVoteReply().getGranted()) + term;
      case REQUEST_VOTE -> "Vote?" + term + lastLog(m.getRequestVote());
      case REQUEST_VOTE_REPLY -> "Vote" + yes(m.getRequestVoteReply().getGranted()) + term;
      case APPEND_ENTRIES -> "Append" + term + entries(m.getAppendEntries());
      case APPEND_ENTRIES_REPLY -> "Append" + outcome(m.getAppendEntriesReply()) + term;
      case SEGMENT_MESSAGE -> SegmentTexts.brief(m.getSegmentMessage());
      default -> m.getBodyCase() + term;
    };
  }

  private static String lastLog(PreVote m) {
    return lastLog(m.getLastLogIndex(), m.getLastLogTerm());
  }

  private static String lastLog(RequestVote m) {
    return lastLog(m.getLastLogIndex(), m.getLastLogTerm());
  }

  private static String lastLog(long index, long term) {
    return index == 0 ? "" : " last " + index + "/" + term;
  }

  private static String yes(boolean granted) {
    return granted ? " yes" : " no";
  }

  private static String entries(AppendEntries m) {
    return " "
        + m.getPrevLogIndex()
        + "/"
        + m.getPrevLogTerm()
        + "+"
        + m.getEntriesCount()
        + " c"
        + m.getLeaderCommit();
  }

  private static String outcome(AppendEntriesReply m) {
    return m.getSuccess()
        ? " ok " + (m.getPrevLogIndex() + m.getCount())
        : " no " + m.getPrevLogIndex() + " try " + m.getHintIndex();
  }
}
