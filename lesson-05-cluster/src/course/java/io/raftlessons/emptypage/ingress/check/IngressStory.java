package io.raftlessons.emptypage.ingress.check;

import static io.raftlessons.emptypage.ingress.Ingress.NOBODY;

import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.check.IngressCall.Outcome;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Change;
import io.raftlessons.emptypage.ingress.check.IngressPlan.Fate;
import io.raftlessons.emptypage.ingress.check.IngressRun.Message;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts the events of a run of the ingress into words, and folds the retries that change nothing.
 */
final class IngressStory {
  /** The moves that a story keeps at its start if it has to leave some out. */
  private static final int FIRST_MOVES = 9;

  /** The most routine events in a row that a story tells one by one. */
  private static final int MAX_ROUTINE = 5;

  private enum Kind {
    NOTABLE,
    REFUSED,
    UNANSWERED,

    /** An attempt that takes some ticks, as it may in a healthy network. */
    ON_THE_WAY
  }

  private record Event(int tick, Kind kind, String text) {}

  private final Rule rule;
  private final List<Event> events = new ArrayList<>();
  private int tick;

  private IngressStory(Rule rule) {
    this.rule = rule;
  }

  /** Plays a failed plan again, and returns its story. */
  static Story of(Implementation implementation, IngressPlan plan, Rule rule) {
    IngressStory story = new IngressStory(rule);
    BrokenRule broken = new IngressRun(implementation, plan, story).broken().orElse(null);
    if (broken == null) {
      return Story.notRepeatable(Goal.INGRESS);
    }
    List<String> moves = story.moves();
    String legend = "There are " + plan.servers() + " servers.";
    if (moves.stream().anyMatch(move -> move.contains("#"))) {
      legend += " \"c1 #2 (call A)\" is an attempt for call A, with client 1 and request number 2.";
    }
    return Story.ofTrial(broken, List.of(legend), moves, List.of());
  }

  Rule rule() {
    return rule;
  }

  void setTick(int now) {
    tick = now;
  }

  void changes(Change change) {
    String leader = change.leader() == NOBODY ? "No server" : Words.server(change.leader());
    String text =
        leader + (change.losesAnswers() ? " leads, but its answers get lost." : " leads.");
    if (change.dead() != 0) {
      boolean isOne = (change.dead() & (change.dead() - 1)) == 0;
      text +=
          " "
              + Words.servers(change.dead()).replace(" ", ", ")
              + (isOne ? " is" : " are")
              + " dead.";
    }
    add(Kind.NOTABLE, text);
  }

  void restarts(int node) {
    add(Kind.NOTABLE, "The ingress of " + Words.server(node) + " restarts.");
  }

  void arrives(IngressCall arrived) {
    Call call = arrived.call;
    String command = (call.method() + " " + call.key() + " " + call.value()).strip();
    String key = arrived.hasIdempotencyKey() ? ", idempotency key " + call.idempotencyKey() : "";
    String details = command + key + ", timeout " + call.timeout();
    add(Kind.NOTABLE, arrived.ingress() + " gets " + arrived.name() + ": " + details + ".");
  }

  void isLost(Message message) {
    add(Kind.NOTABLE, name(message) + " is lost on its way to " + server(message) + ".");
  }

  void isDelayed(Message message) {
    add(Kind.NOTABLE, name(message) + " is delayed on its way to " + server(message) + ".");
  }

  void isSlow(Message message, int ticks) {
    String way = " leaves for " + server(message) + ", and takes " + ticks + " ticks.";
    add(Kind.ON_THE_WAY, name(message) + way);
  }

  void reachesDeadServer(Message message) {
    add(
        Kind.UNANSWERED,
        server(message) + " is dead, and does not reply to " + name(message) + ".");
  }

  void isRefused(Message message, int hint) {
    String named = hint == NOBODY ? "no leader" : Words.server(hint);
    String fault = faultOfReply(message, "refusal");
    add(
        fault.isEmpty() && message.fate() != Fate.LATE ? Kind.REFUSED : Kind.NOTABLE,
        server(message) + " refuses " + arriving(message) + ", and names " + named + "." + fault);
  }

  void isAccepted(Message message) {
    add(
        Kind.NOTABLE,
        server(message) + " accepts " + name(message) + ", but cannot commit it yet.");
  }

  /**
   * Tells what the store does with a request.
   *
   * @param lastNumber the number in the client's session before the request
   * @param answer null if the store ignores the request
   */
  void isApplied(Message message, int lastNumber, @Nullable String answer, boolean isAnswerLost) {
    Request request = message.attempt().request();
    String store = message.fate() == Fate.COMMITTED_LATE ? "The store" : server(message);
    String attempt = arriving(message);
    String fault = isAnswerLost ? " The answer is lost." : faultOfReply(message, "answer");
    if (answer == null) {
      String reason = ", because the session is at number " + lastNumber + ".";
      add(Kind.UNANSWERED, store + " ignores " + attempt + reason);
    } else if (request.number() == lastNumber) {
      String repeats = " has executed this number before, and repeats the answer \"" + answer;
      add(
          isAnswerLost ? Kind.UNANSWERED : Kind.NOTABLE,
          store + " gets " + attempt + ". It" + repeats + "\"." + fault);
    } else {
      String result = ": " + request.key() + " is \"" + answer + "\".";
      add(Kind.NOTABLE, store + " executes " + attempt + result + fault);
    }
  }

  void lateReplyArrives(Message message, String noun) {
    String reply = "The delayed " + noun + " of " + server(message);
    IngressCall call = message.call();
    String ended =
        call != null && call.outcome != null ? " That call already has its outcome." : "";
    add(Kind.NOTABLE, reply + " for " + name(message) + " arrives." + ended);
  }

  void reports(IngressCall call, Outcome outcome, String value) {
    String answer = outcome == Outcome.DONE ? ", with the answer \"" + value + "\"." : ".";
    String report = " reports " + call.name() + " as " + outcome.words;
    add(Kind.NOTABLE, call.ingress() + report + answer);
  }

  private void add(Kind kind, String text) {
    events.add(new Event(tick, kind, text));
  }

  private List<String> moves() {
    List<String> moves = new ArrayList<>();
    int start = 0;
    while (start < events.size()) {
      int end = start;
      while (end < events.size() && events.get(end).kind() != Kind.NOTABLE) {
        end++;
      }
      if (end - start > MAX_ROUTINE) {
        moves.add(move(events.get(start)));
        moves.add(move(events.get(start + 1)));
        moves.add(summary(events.subList(start + 2, end - 1)));
        moves.add(move(events.get(end - 1)));
        start = end;
      } else {
        moves.add(move(events.get(start++)));
      }
    }
    if (moves.size() <= Story.MAX_MOVES) {
      return List.copyOf(moves);
    }
    int leftOut = moves.size() - Story.MAX_MOVES + 1;
    List<String> shortened = new ArrayList<>(moves.subList(0, FIRST_MOVES));
    shortened.add("(" + leftOut + " moves are left out.)");
    shortened.addAll(moves.subList(FIRST_MOVES + leftOut, moves.size()));
    return List.copyOf(shortened);
  }

  private static String move(Event event) {
    return "tick " + event.tick() + ": " + event.text();
  }

  private static String summary(List<Event> routine) {
    int refused = routine.stream().filter(event -> event.kind() == Kind.REFUSED).toList().size();
    int silent = routine.stream().filter(event -> event.kind() == Kind.UNANSWERED).toList().size();
    List<String> sentences = new ArrayList<>();
    if (refused > 0) {
      sentences.add(
          refused + (refused == 1 ? " more attempt is" : " more attempts are") + " refused.");
    }
    if (silent > 0) {
      sentences.add(
          silent + (silent == 1 ? " more attempt gets" : " more attempts get") + " no reply.");
    }
    return "until tick "
        + routine.get(routine.size() - 1).tick()
        + ": "
        + (sentences.isEmpty() ? "More attempts are on their way." : String.join(" ", sentences));
  }

  private static String faultOfReply(Message message, String noun) {
    if (message.fate() == Fate.REPLY_LOST) {
      return " The " + noun + " is lost.";
    }
    return message.fate() == Fate.REPLY_LATE ? " The " + noun + " is delayed." : "";
  }

  private static String arriving(Message message) {
    return (message.fate() == Fate.LATE ? "the delayed " : "") + name(message);
  }

  private static String name(Message message) {
    IngressCall call = message.call();
    Request request = message.attempt().request();
    String purpose = call != null && call.matches(request) ? call.name() : command(request);
    return id(request) + " (" + purpose + ")";
  }

  private static String server(Message message) {
    return Words.server(message.attempt().server());
  }

  static String id(Request request) {
    return Words.client(request.client()) + " #" + request.number();
  }

  static String command(Request request) {
    return (request.method() + " " + request.key() + " " + request.value()).strip();
  }
}
