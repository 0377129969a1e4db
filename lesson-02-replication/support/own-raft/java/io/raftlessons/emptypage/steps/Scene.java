package io.raftlessons.emptypage.steps;

import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import java.util.ArrayList;
import java.util.List;

/** One run of a script. Records its moves, and ends the script at an unmet expectation. */
public final class Scene {
  /** Ends a script. This is an error, so that the student's code does not catch it. */
  static final class Ended extends Error {
    private static final long serialVersionUID = 1;

    final State state;
    final transient List<String> details;

    private Ended(State state, List<String> details) {
      this.state = state;
      this.details = details;
    }
  }

  private static final String INDENT = " ".repeat("Expected: ".length());

  private final Implementation implementation;
  private final List<String> moves = new ArrayList<>();

  /** Whether the current moves are parts of a move that already has its line. */
  private boolean isInMove;

  Scene(Implementation implementation) {
    this.implementation = implementation;
  }

  public Implementation implementation() {
    return implementation;
  }

  /** Records what the script does next. */
  public void move(String line) {
    if (!isInMove) {
      moves.add(line);
    }
  }

  /** Records several moves as one line, and makes them. */
  public void move(String line, Runnable parts) {
    move(line);
    boolean wasInMove = isInMove;
    isInMove = true;
    parts.run();
    isInMove = wasInMove;
  }

  /**
   * Ends the script unless an expectation is met.
   *
   * @param expected what a right class does here, and by which rule of the chapter
   * @param seen what the student's class has done
   */
  public void expect(boolean isMet, String expected, String seen) {
    if (!isMet) {
      throw new Ended(State.NEXT, details(expected, seen));
    }
  }

  /** Makes moves in which a class without the step throws, so that the report names the rule. */
  public void expectNoException(Runnable moves, String expected) {
    try {
      moves.run();
    } catch (BrokenRule broken) {
      expect(false, expected, String.valueOf(broken.getMessage()));
    }
  }

  /** Ends the script of an optional step unless the student has begun that step. */
  public void skipUnless(boolean isBegun, String howToBegin) {
    if (!isBegun) {
      throw new Ended(State.OPTIONAL, List.of(howToBegin));
    }
  }

  List<String> details(String expected, String seen) {
    List<String> lines = new ArrayList<>();
    addLabelled("Check:", String.join("\n", moves), lines);
    addLabelled("Expected:", expected, lines);
    addLabelled("Seen:", seen, lines);
    return lines;
  }

  private static void addLabelled(String label, String text, List<String> lines) {
    String prefix = label + INDENT.substring(label.length());
    for (String line : text.split("\n", -1)) {
      lines.add(prefix + line);
      prefix = INDENT;
    }
  }
}
