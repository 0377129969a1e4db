package io.raftlessons.emptypage.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A few moves after which a rule is broken.
 *
 * @param seen what happened in the last move
 * @param cause a sentence that points to an earlier move on which the failure seems to rest, or ""
 * @param voters how many of the servers are voters at the start
 * @param legend the lines before the moves, which say how the story starts and how to read it
 * @param moves the text of each move. A message that no move delivers is lost
 * @param lastMessages the exchange that repeats, or else the last delivered messages, if the last
 *     move lets time pass. In a story of the archive, the objects in the bucket
 * @param script the same moves as commands of {@code ./lab play}, with their numbers as comments.
 *     Empty if the story has no moves, or no Raft
 */
public record Story(
    Rule rule,
    String seen,
    String cause,
    int servers,
    int voters,
    List<String> legend,
    List<String> moves,
    List<String> lastMessages,
    List<String> script) {
  /** The number of moves that the checker tries not to exceed. */
  public static final int MAX_MOVES = 25;

  /** Plays the moves of a failed group again, and describes them. */
  static Story of(Group failed) {
    Narrator narrator = new Narrator();
    int size = failed.referee.size();
    Group group = failed.replay(failed.moves, narrator);
    List<String> lastMessages = narrator.ends(group);
    if (group.broken().isEmpty()) {
      return notRepeatable(failed.referee.goal);
    }
    String seen = String.valueOf(group.broken().get().getMessage());
    int voters = size - failed.referee.goal.spareServers();
    List<String> moves = joined(group.moves, withRepetitions(group, narrator.lines));
    String text = String.join("\n", moves) + "\n" + String.join("\n", lastMessages) + "\n" + seen;
    return new Story(
        group.broken().get().rule(),
        seen,
        group.referee.judgesSingleSteps()
            ? new Causes(group, numbers(group.moves)).find().orElse("")
            : "",
        size,
        voters,
        legend(size, voters, text),
        moves,
        lastMessages,
        script(group, narrator.lines));
  }

  private static List<String> legend(int servers, int voters, String text) {
    List<String> lines = new ArrayList<>();
    lines.add(
        servers
            + " servers start"
            + (voters == servers
                ? ""
                : ", and " + Words.servers((1 << voters) - 1) + " are the voters")
            + ". \"s1 < s0\" means that s1 receives a message from s0. Other messages are lost.");
    if (voters < servers) {
      Legend.of(text).ifPresent(lines::add);
    }
    return List.copyOf(lines);
  }

  /**
   * Returns the story of one of the {@link Trials}.
   *
   * @param belowMoves the lines that follow the last move
   */
  public static Story ofTrial(
      BrokenRule broken, List<String> legend, List<String> moves, List<String> belowMoves) {
    String seen = String.valueOf(broken.getMessage());
    return new Story(broken.rule(), seen, "", 0, 0, legend, moves, belowMoves, List.of());
  }

  /** Returns whether {@code ./lab play} can show the story. */
  public boolean isPlayable() {
    return !moves.isEmpty() && !script.isEmpty();
  }

  /** Returns the number under which the story tells each move. */
  static List<Integer> numbers(List<Move> moves) {
    List<Integer> numbers = new ArrayList<>();
    int number = 0;
    for (int i = 0; i < moves.size(); i++) {
      number += continues(moves, i) ? 0 : 1;
      numbers.add(number);
    }
    return numbers;
  }

  /** Marks each delivery of a message that an earlier move has delivered, from stage 4 on. */
  private static List<String> withRepetitions(Group group, List<String> lines) {
    List<String> marked = new ArrayList<>(lines);
    Map<Sent, Integer> firstMoves = new HashMap<>();
    List<Integer> numbers = numbers(group.moves);
    for (int i = 0; i < group.moves.size(); i++) {
      if (group.referee.goal.hasChanges() && group.moves.get(i).detail() instanceof Sent message) {
        Integer first = firstMoves.putIfAbsent(message, numbers.get(i));
        if (first != null) {
          String words = message.inWords();
          String effects = lines.get(i).substring(words.length());
          marked.set(i, words + " (the message of move " + first + " again)" + effects);
        }
      }
    }
    return marked;
  }

  /** Tells a message and its answer as one move, if the story would otherwise be too long. */
  private static List<String> joined(List<Move> moves, List<String> lines) {
    List<String> joined = new ArrayList<>();
    for (int i = 0; i < moves.size(); i++) {
      joined.add(
          continues(moves, i)
              ? joined.remove(joined.size() - 1) + "\n" + lines.get(i)
              : lines.get(i));
    }
    return List.copyOf(joined);
  }

  private static boolean continues(List<Move> moves, int i) {
    return moves.size() > MAX_MOVES && i > 0 && moves.get(i).continues(moves.get(i - 1));
  }

  /** Reports static fields that have changed. All servers share them, so no move is to blame. */
  public static Story ofStaticFields(List<String> fields) {
    return withoutMoves(
        Rule.OWN_STATE,
        "These static fields have changed: "
            + String.join(", ", fields)
            + ". Remove the word static.");
  }

  /**
   * Reports a call that blocks. The story has no moves, because the play would block, too.
   *
   * @param place the student's lines, as {@link WatchedServer#place} returns them
   */
  public static Story ofBlockedCall(Goal goal, String place) {
    return withoutMoves(
        Rule.CALLS_RETURN,
        "Your code blocks"
            + place
            + ". All servers share one thread, so no time passes and no message arrives until the call returns."
            + " Do not sleep, wait or read input. "
            + switch (goal) {
              case ARCHIVE ->
                  "After a timeout, repeat the request at once, or throw the exception.";
              case STORE ->
                  "To wait for a commit, let your store return, and answer in apply. To let time pass, let your Raft count the calls of tick.";
              case INGRESS ->
                  "To let time pass, count the calls of tick. To wait for a reply, return, and handle it in answered or refused.";
              default ->
                  "To let time pass, count the calls of tick. To wait for an answer, return, and handle the answer in receive.";
            });
  }

  public static Story notRepeatable(Goal goal) {
    return withoutMoves(
        Rule.REPEATABLE,
        "The same moves had two different results. "
            + (goal.hasRaft()
                ? "Take random numbers only from outside.random, count ticks instead of using a clock, a timer or a thread,"
                : "Use no random numbers, clocks, timers or threads,")
            + " and keep no state in static fields."
            + " Also check each loop over a HashSet or a HashMap: its order changes if the keys have no"
            + " hashCode method of their own, such as arrays and enums, or are records that contain such objects."
            + " LinkedHashSet and LinkedHashMap keep the order.");
  }

  private static Story withoutMoves(Rule rule, String seen) {
    return new Story(rule, seen, "", 0, 0, List.of(), List.of(), List.of(), List.of());
  }

  private static List<String> script(Group group, List<String> told) {
    List<String> lines = new ArrayList<>();
    lines.add("cluster " + Words.servers((1 << group.referee.size()) - 1));
    if (group.isCareless() && group.referee.judgesSingleSteps()) {
      lines.add("strict");
    }
    if (group.hasToleratedSlowness()) {
      lines.add("ignore-speed");
    }
    List<Sent> inFlight = new ArrayList<>(sentIn(group, -1));
    int number = 0;
    for (int i = 0; i < group.moves.size(); i++) {
      Move move = group.moves.get(i);
      String server = Words.server(move.server());
      if (!continues(group.moves, i)) {
        lines.add("# Move " + ++number);
      }
      if (move.isLong() && group.referee.goal.hasChanges()) {
        // The diagram alone does not show who is unreachable, or which calls are repeated.
        lines.add("# " + told.get(i).split("\n", -1)[0]);
      }
      switch (move.kind()) {
        case TIMER -> lines.add("timeout " + server);
        case TICK -> lines.add("tick " + server);
        case WAIT -> lines.add("tick " + server + " " + Move.WAIT_TICKS);
        case PROPOSE -> lines.add("propose " + server + " " + move.command());
        case RESTART -> lines.addAll(List.of("crash " + server, "restart " + server));
        case LARGE_TERM ->
            lines.addAll(
                List.of(
                    "crash " + server, "term " + server + " " + move.count(), "restart " + server));
        case BUSY -> {
          String load = " " + Words.client(move.client()) + " " + move.workload().load().word();
          lines.add(
              "busy " + move.workload().commands() + (group.referee.goal.hasStore() ? load : ""));
        }
        case BURST -> lines.add("burst " + server + " " + move.count());
        case SEND_SNAPSHOT ->
            lines.add("send-snapshot " + server + " " + Words.server(move.member()));
        case CALM -> lines.add(("calm " + Words.servers(move.server())).strip());
        case SHORT_CALM -> lines.add(("short-calm " + Words.servers(move.server())).strip());
        case DISTURB -> lines.add("disturb " + server);
        case ADD -> lines.add("add " + server + " " + Words.server(move.member()));
        case REMOVE -> lines.add("remove " + server + " " + Words.server(move.member()));
        case COMPACT -> lines.add("compact " + server + " " + move.compaction().index());
        case REQUEST ->
            lines.add(
                (move.submission().answerIsLost() ? "request-lost " : "request ")
                    + server
                    + " "
                    + Words.request(move.submission().request()).replace("#", ""));
        case AWAIT_CHANGE ->
            lines.add(
                ("await-change " + Words.server(move.member()) + " " + Words.servers(move.server()))
                    .strip());
        case AWAIT_SNAPSHOTS ->
            lines.add(("await-snapshots " + Words.servers(move.server())).strip());
        case AWAIT_ANSWERS -> lines.add(("await-answers " + Words.servers(move.server())).strip());
        case DELIVER -> {
          Sent message = move.delivered();
          String which = select(message, inFlight);
          inFlight.remove(message);
          if (group.moves.stream().skip(i + 1L).anyMatch(later -> message.equals(later.detail()))) {
            lines.add("duplicate " + which);
            inFlight.add(message);
          }
          lines.add("deliver " + which);
        }
      }
      inFlight.addAll(sentIn(group, move.id()));
    }
    return List.copyOf(lines);
  }

  private static List<Sent> sentIn(Group group, int moveId) {
    return group.sent.stream().filter(message -> message.cause() == moveId).toList();
  }

  /** Returns the words with which a command selects a message. */
  private static String select(Sent message, List<Sent> inFlight) {
    List<Sent> onLink =
        inFlight.stream()
            .filter(other -> other.from() == message.from() && other.to() == message.to())
            .toList();
    return Words.server(message.from())
        + " > "
        + Words.server(message.to())
        + " "
        + (onLink.indexOf(message) + 1);
  }

  /** Returns the story as the verdict prints it. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(List.of("Broken rule: " + rule.sentence()));
    lines.addAll(moveLines(0, List.of()));
    lines.add(seen);
    if (!cause.isEmpty()) {
      lines.add(cause);
    }
    return lines;
  }

  /** Returns the legend and the moves, with {@code note} below move number {@code noted}. */
  List<String> moveLines(int noted, List<String> note) {
    List<String> lines = new ArrayList<>(moves.isEmpty() ? List.of() : legend);
    for (int i = 0; i < moves.size(); i++) {
      String margin = (i < 9 ? "   " : "  ") + (i + 1) + ". ";
      for (String step : moves.get(i).split("\n", -1)) {
        lines.add(margin + step);
        margin = "      ";
      }
      if (i + 1 == moves.size()) {
        lastMessages.forEach(message -> lines.add("        " + message));
      }
      if (i + 1 == noted) {
        lines.addAll(note);
      }
    }
    return lines;
  }
}
