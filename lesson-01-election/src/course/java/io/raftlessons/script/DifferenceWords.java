package io.raftlessons.script;

import io.raftlessons.course.trace.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Describes in one sentence how a server deviated from a script. */
final class DifferenceWords {
  private static final String STEP = ": ";
  private static final String STOPS = "stops: ";

  private DifferenceWords() {}

  /**
   * Returns a sentence such as "b should vote for a in term 1, but it does not".
   *
   * @param step the line that begins the step, such as "b < a RequestVote term=1"
   * @param expected the first expected line that is missing, or an empty string
   * @param happened the first line that the script does not contain, or an empty string
   */
  static String sentence(String step, String expected, String happened) {
    String server = step.split("[ :]", 2)[0];
    if (happened.strip().startsWith(STOPS)) {
      return server + " stopped: " + happened.strip().substring(STOPS.length());
    }
    Map<String, String> should = fields(expected);
    Map<String, String> has = fields(happened);
    if (!should.isEmpty() && !has.isEmpty()) {
      for (Map.Entry<String, String> field : should.entrySet()) {
        String name = field.getKey();
        if (has.containsKey(name) && !field.getValue().equals(has.get(name))) {
          String values = "%s should have %s=%s, but it has %s=%s";
          return String.format(values, server, name, field.getValue(), name, has.get(name));
        }
      }
      should.keySet().removeAll(has.keySet());
      if (!should.isEmpty()) {
        return server + " should " + change(should) + ", but it does not";
      }
      has.keySet().removeAll(fields(expected).keySet());
      if (!has.isEmpty()) {
        return server + " should not " + change(has) + " at this point, but it does";
      }
    }
    return expected.isEmpty()
        ? server + " should not " + action(happened) + " at this point, but it does"
        : server + " should " + action(expected) + ", but it does not";
  }

  /**
   * Returns the fields in a line that shows a change or a state, or an empty map for any other
   * line.
   */
  private static Map<String, String> fields(String line) {
    String text = line.startsWith(" ") ? line.strip() : line.substring(line.indexOf(STEP) + 1);
    return text.strip().matches("[A-Za-z]+=.*") ? Fields.of(text.strip()) : Map.of();
  }

  private static String change(Map<String, String> fields) {
    return switch (fields.getOrDefault("role", "")) {
      case "LEADER" -> "become leader";
      case "CANDIDATE" -> "become a candidate";
      case "FOLLOWER" -> "become a follower";
      default -> {
        List<String> changes = new ArrayList<>();
        fields.forEach((name, value) -> changes.add(name + " to " + value));
        yield "change " + String.join(" and ", changes);
      }
    };
  }

  /** Returns what the server does according to a trace line, such as "vote for a in term 1". */
  private static String action(String line) {
    String text = line.strip();
    Map<String, String> fields = fields(line);
    if (!fields.isEmpty()) {
      return change(fields);
    } else if (text.startsWith("> ")) {
      int blank = text.indexOf("  ");
      return send(text.substring(2, blank).replace(" ", " and "), text.substring(blank + 2));
    } else if (line.startsWith(" ")) {
      return text.replaceFirst("^no longer leads", "stop leading")
          .replaceFirst("^applies", "apply")
          .replaceFirst("^(?!its )([a-z]+)s\\b", "$1");
    } else if (line.contains(" < ")) {
      return "receive "
          + line.substring(line.indexOf(" < ") + 3).replaceFirst("(\\S+)  (.*)", "$2 from $1");
    }
    return "come to the event \"" + line + '"';
  }

  private static String send(String to, String message) {
    String term = message.replaceFirst(".*term=(\\d+).*", "$1");
    String type = message.split(" ", 2)[0];
    boolean granted = message.contains(" granted");
    return switch (type) {
      case "PreVote" -> "ask " + to + " for a pre-vote for term " + term;
      case "RequestVote" -> "ask " + to + " for a vote in term " + term;
      case "PreVoteReply" -> (granted ? "grant" : "refuse") + " a pre-vote to " + to;
      case "RequestVoteReply" ->
          granted ? "vote for " + to + " in term " + term : "refuse to vote for " + to;
      default -> "send " + message + " to " + to;
    };
  }
}
