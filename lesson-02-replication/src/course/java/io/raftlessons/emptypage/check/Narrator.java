package io.raftlessons.emptypage.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Describes the moves of a group, one line for each. */
final class Narrator {
  private static final int LAST_MESSAGES = 6;

  final List<String> lines = new ArrayList<>();

  /** The last messages that the last move has delivered, if that move is a long one. */
  final Deque<String> lastMessages = new ArrayDeque<>();

  void begins(Move move, Referee referee) {
    String server = Words.server(move.server());
    lastMessages.clear();
    lines.add(
        switch (move.kind()) {
          case TIMER ->
              server
                  + (referee.server(move.server()).isLeader()
                      ? ": heartbeat"
                      : ": election timeout");
          case TICK -> server + ": 1 tick";
          case WAIT -> server + ": " + Move.WAIT_TICKS + " ticks";
          case DELIVER -> move.delivered().inWords();
          case PROPOSE -> server + ": propose " + referee.nextCommand();
          case RESTART ->
              server + ": crashes and restarts with " + Words.saved(referee.saved(move.server()));
          case CALM ->
              "time passes, and every new message arrives after 1 tick"
                  + (move.server() == 0 ? "" : "; unreachable: " + Words.servers(move.server()));
          case DISTURB ->
              "time passes; " + server + " receives nothing, and its clock runs 5 times as fast";
        });
  }

  /** Adds what the server of the current move does. A constructor runs before the first move. */
  void add(String effect) {
    if (!lines.isEmpty()) {
      lines.add(lines.remove(lines.size() - 1) + "; " + effect);
    }
  }

  void deliveredInLongMove(Sent message) {
    lastMessages.add(message.inWords());
    if (lastMessages.size() > LAST_MESSAGES) {
      lastMessages.remove();
    }
  }
}
