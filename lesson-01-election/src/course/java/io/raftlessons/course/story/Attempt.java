package io.raftlessons.course.story;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.script.ClientChecks;
import io.raftlessons.script.Commands;
import io.raftlessons.script.QuietRun;
import io.raftlessons.script.ScriptException;
import io.raftlessons.script.Wording;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A new group of servers, and the moves that were made with it. */
final class Attempt {
  /** The rule that a server breaks if it stops because of an exception. */
  static final String NO_SERVER_STOPS = "NoServerStops";

  private final QuietRun run;
  private final Wording wording;
  private final ClientChecks clients = new ClientChecks();
  private final List<Move> moves = new ArrayList<>();

  /** The command of a script for each element of {@link #moves}. */
  private final List<String> script = new ArrayList<>();

  /**
   * Starts the servers.
   *
   * @param opening the commands that create the group
   */
  Attempt(LessonPlay lesson, Commands commands, List<String> opening) {
    wording = lesson.wording();
    run = new QuietRun(lesson.servers(), commands, wording, lesson.checks());
    opening.forEach(run::run);
  }

  QuietRun run() {
    return run;
  }

  /** Returns the moves that were possible, including one that broke a rule. */
  List<Move> moves() {
    return moves;
  }

  List<String> script() {
    return script;
  }

  /**
   * Makes a move if it is possible.
   *
   * @return whether the move was possible
   * @throws Violation if the move breaks a rule
   */
  boolean make(Move move) {
    Envelope message = move.message();
    Optional<String> command =
        message == null
            ? Optional.of(move.command())
            : inFlightLike(message).map(found -> move.command() + " " + run.place(found));
    if (command.isEmpty()) {
      return false;
    }
    moves.add(move);
    script.add(command.get());
    try {
      clients.check(run.run(command.get()));
    } catch (ScriptException impossible) {
      moves.remove(moves.size() - 1);
      script.remove(script.size() - 1);
      return false;
    }
    List<String> stops = run.stops();
    if (!stops.isEmpty()) {
      throw new Violation(NO_SERVER_STOPS, stops.get(0));
    }
    return true;
  }

  /** Returns the message with the same contents, or else the newest of its kind on its link. */
  private Optional<Envelope> inFlightLike(Envelope wanted) {
    List<Envelope> similar =
        run.messages().stream()
            .filter(message -> message.getBodyCase() == wanted.getBodyCase())
            .filter(message -> message.getFrom().equals(wanted.getFrom()))
            .filter(message -> message.getTo().equals(wanted.getTo()))
            .toList();
    if (similar.size() < 2) {
      return similar.stream().findFirst();
    }
    if (similar.contains(wanted)) {
      return Optional.of(wanted);
    }
    String words = wording.message(wanted); // omits the times, which change with earlier moves
    return similar.stream()
        .filter(message -> wording.message(message).equals(words))
        .findFirst()
        .or(() -> Optional.of(similar.get(similar.size() - 1)));
  }
}
