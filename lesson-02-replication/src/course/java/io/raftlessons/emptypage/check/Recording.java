package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Writes the moves of a group as text, and plays such a text. Unlike a seed, a recording stays
 * valid when the walks change.
 *
 * <p>In {@code 3, TIMER 0, DELIVER 1 0 1}, three servers start, the timer of s0 expires, and s1
 * receives the first message that s0 has sent to it. Each move has its kind, server and detail.
 */
final class Recording {
  private static final String SEPARATOR = ", ";

  private Recording() {}

  static String of(Group group) {
    StringJoiner text = new StringJoiner(SEPARATOR).add("" + group.referee.size());
    for (Move move : group.moves) {
      text.add((move.kind() + " " + move.server() + " " + detail(group, move)).strip());
    }
    return text.toString();
  }

  private static String detail(Group group, Move move) {
    if (move.detail() instanceof Sent message) {
      return message.from()
          + " "
          + (onLink(group, message.from(), message.to()).indexOf(message) + 1);
    } else if (move.detail() instanceof Move.Member member) {
      return "" + member.server();
    } else if (move.detail() instanceof Move.Count count) {
      return "" + count.value();
    } else if (move.detail() instanceof Move.Compaction compaction) {
      return "" + compaction.delay();
    } else if (move.detail() instanceof Move.Workload work) {
      return work.commands() + " " + work.load() + " " + work.client();
    } else if (move.detail() instanceof Move.Submission call) {
      Request request = call.request();
      return String.format(
          "%s %s %s %s %s %s",
          request.client(),
          request.method(),
          quote(request.key()),
          quote(request.value()),
          call.choice(),
          call.answerIsLost());
    }
    return "";
  }

  /** Plays a recording until a harm. Skips the delivery of a message that was not sent. */
  static Group play(Implementation implementation, Goal goal, String recording) {
    String[] moves = recording.split(SEPARATOR, -1);
    return Group.untilHarm(implementation, goal, Integer.parseInt(moves[0]), null)
        .run(
            group -> {
              for (int id = 1; id < moves.length; id++) {
                String[] words = moves[id].split(" ", -1);
                Move.Kind kind = Move.Kind.valueOf(words[0]);
                Move.Detail detail = words.length > 2 ? parseDetail(group, kind, words) : null;
                if (detail != null || kind != Move.Kind.DELIVER) {
                  group.play(new Move(id, kind, Integer.parseInt(words[1]), detail));
                }
              }
            });
  }

  private static Move.@Nullable Detail parseDetail(Group group, Move.Kind kind, String[] words) {
    int first = Integer.parseInt(words[2]);
    return switch (kind) {
      case DELIVER -> {
        List<Sent> messages = onLink(group, first, Integer.parseInt(words[1]));
        int number = Integer.parseInt(words[3]);
        yield number <= messages.size() ? messages.get(number - 1) : null;
      }
      case ADD, REMOVE, AWAIT_CHANGE, SEND_SNAPSHOT -> new Move.Member(first);
      case COMPACT -> new Move.Compaction(first, 0);
      case BUSY -> new Move.Workload(first, Load.valueOf(words[3]), Integer.parseInt(words[4]));
      case REQUEST ->
          new Move.Submission(
              new Request(first, 0, words[3], unquote(words[4]), unquote(words[5])),
              Move.Choice.valueOf(words[6]),
              Boolean.parseBoolean(words[7]));
      default -> new Move.Count(first);
    };
  }

  private static List<Sent> onLink(Group group, int from, int to) {
    return group.sent.stream().filter(one -> one.from() == from && one.to() == to).toList();
  }

  private static String quote(String text) {
    return "'" + text.replace("%", "%25").replace(" ", "%20").replace("\n", "%0A") + "'";
  }

  private static String unquote(String word) {
    return word.substring(1, word.length() - 1)
        .replace("%0A", "\n")
        .replace("%20", " ")
        .replace("%25", "%");
  }
}
