package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.RequestVote;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Describes the moves of a group, one text for each. */
final class Narrator {
  private static final int LAST_MESSAGES = 6;
  private static final int MAX_MILESTONES = 4;
  private static final int MAX_SENT = 3;
  private static final int MAX_EFFECTS = 12;
  private static final String HEARTBEAT = ": heartbeat";
  private static final String ELECTION_TIMEOUT = ": election timeout";

  final List<String> lines = new ArrayList<>();

  /** The messages that the current move has delivered, if that move is a long one. */
  private final List<Exchange.Delivery> delivered = new ArrayList<>();

  /** The ticks that have passed for all servers in the current move. */
  private int ticks;

  /** The messages that the current move has sent, with their receivers as bits. */
  private final Map<Object, Integer> sent = new LinkedHashMap<>();

  /** The milestones of the current move. A repeated call is told once. */
  private final Set<String> milestones = new HashSet<>();

  /** Whether the stage expects leaders that step down when they hear no majority. */
  private boolean leadersMayResign;

  private boolean inLongMove;

  /** The number of effects that the current move has had. */
  private int effects;

  void begins(Move move, Referee referee) {
    effects = 0;
    ticks = 0;
    delivered.clear();
    sent.clear();
    milestones.clear();
    leadersMayResign = referee.goal.hasChanges();
    inLongMove = move.isLong();
    lines.add(describe(move, referee));
  }

  /** Describes a move before it is played. */
  static String describe(Move move, Referee referee) {
    String server = Words.server(move.server());
    return switch (move.kind()) {
      case TIMER -> server + timer(move.server(), referee);
      case TICK -> server + ": 1 tick";
      case WAIT -> server + ": " + Move.WAIT_TICKS + " ticks";
      case DELIVER -> move.delivered().inWords();
      case PROPOSE -> server + ": propose " + referee.nextCommand();
      case RESTART ->
          server + ": crashes and restarts with " + Words.disk(referee.disk(move.server()));
      case LARGE_TERM ->
          server + ": has campaigned alone for long, and restarts in term " + move.count();
      case BUSY -> {
        int count = move.workload().commands();
        String requests = move.workload().load().inWords(move.client(), count);
        yield timePasses(
            move,
            "; " + (referee.goal.hasStore() ? requests : "the leader gets " + count + " commands"));
      }
      case BURST -> server + ": gets " + move.count() + " commands, and its messages are lost";
      case SEND_SNAPSHOT ->
          "the checker sends the saved snapshot of the leader "
              + server
              + " to "
              + Words.server(move.member());
      case CALM, SHORT_CALM -> timePasses(move, "");
      case DISTURB ->
          "time passes; " + server + " receives nothing, and its clock runs 5 times as fast";
      case ADD -> server + ": addVoter " + Words.server(move.member());
      case REMOVE -> server + ": removeServer " + Words.server(move.member());
      case COMPACT -> server + ": compact up to index " + move.compaction().index();
      case REQUEST -> server + " < " + Words.request(move.submission().request());
      case AWAIT_CHANGE ->
          timePasses(
              move,
              "; each leader is asked again and again to "
                  + (Group.contains(referee.appliedVoters(), move.member()) ? "remove " : "add ")
                  + Words.server(move.member()));
      case AWAIT_SNAPSHOTS -> timePasses(move, "; each server is asked again and again to compact");
      case AWAIT_ANSWERS ->
          timePasses(move, "; each client repeats its request at the leader, or sends a GET");
    };
  }

  private static String timer(int server, Referee referee) {
    return referee.server(server).isLeader() ? HEARTBEAT : ELECTION_TIMEOUT;
  }

  private static String timePasses(Move move, String calls) {
    return "time passes, and every new message arrives after 1 tick"
        + calls
        + (move.server() == 0 ? "" : "; unreachable: " + Words.servers(move.server()));
  }

  /** Adds what the server of the current move does. A constructor runs before the first move. */
  void add(String effect) {
    if (++effects <= MAX_EFFECTS) {
      append("; " + effect);
    } else if (effects == MAX_EFFECTS + 1) {
      append("; and so on");
    }
  }

  private void append(String text) {
    if (!lines.isEmpty()) {
      lines.add(lines.remove(lines.size() - 1) + text);
    }
  }

  /** Adds an election, a call or an answer of a long move on a line of its own. */
  void milestone(String event) {
    if (!milestones.add(event)) {
      return;
    }
    if (milestones.size() <= MAX_MILESTONES) {
      append("\n" + event);
    } else if (milestones.size() == MAX_MILESTONES + 1) {
      append("\nand so on");
    }
  }

  void sent(Sent one) {
    if (inLongMove || lines.isEmpty()) {
      return;
    }
    int last = lines.size() - 1;
    if (sent.isEmpty() && one.carriesLog()) {
      lines.set(last, lines.get(last).replace(ELECTION_TIMEOUT, HEARTBEAT));
    } else if (sent.isEmpty() && leadersMayResign && one.message() instanceof RequestVote) {
      lines.set(last, lines.get(last).replace(HEARTBEAT, ": ticks until it campaigns"));
    }
    sent.put(one.message(), sent.getOrDefault(one.message(), 0) | (1 << one.to()));
  }

  void tickBegins() {
    ticks++;
  }

  void deliveredInLongMove(Sent message) {
    delivered.add(new Exchange.Delivery(ticks, message));
  }

  /**
   * Ends the last move with what it has sent, because no later move delivers those messages.
   *
   * @return the messages that end a long move; empty after any other move
   */
  List<String> ends(Group failed) {
    sent.entrySet().stream()
        .skip(Math.max(0, sent.size() - MAX_SENT))
        .forEach(
            one ->
                append(
                    "\nsends "
                        + Words.servers(one.getValue())
                        + "  "
                        + Words.message(one.getKey())));
    if (delivered.isEmpty() || failed.leavesWorkUndone()) {
      return List.of();
    }
    Optional<Exchange> exchange =
        failed.isStalled() ? Exchange.thatRepeats(delivered, ticks, failed) : Optional.empty();
    append("\n" + exchange.map(Exchange::heading).orElse("The last messages are:"));
    List<Sent> last =
        delivered.stream()
            .skip(Math.max(0, delivered.size() - LAST_MESSAGES))
            .map(Exchange.Delivery::message)
            .toList();
    return exchange.map(Exchange::messages).orElse(last).stream().map(Sent::inWords).toList();
  }
}
