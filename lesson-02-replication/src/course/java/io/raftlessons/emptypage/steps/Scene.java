package io.raftlessons.emptypage.steps;

import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.RunEnded;
import java.util.List;
import java.util.function.Supplier;

/** One run of a script. Records its moves, and ends the script at an unmet expectation. */
public final class Scene {
  /** Ends a script. This is an error, so that the student's code does not catch it. */
  static final class Ended extends RunEnded {
    private static final long serialVersionUID = 1;

    final State state;

    /** What a right class does, or how to begin an optional step. */
    final String expected;

    final String seen;

    private Ended(State state, String expected, String seen) {
      this.state = state;
      this.expected = expected;
      this.seen = seen;
    }
  }

  private final Implementation implementation;
  private final Supplier<List<String>> prints;
  private final Moves moves = new Moves();

  /** The number of the first call to the student's code that this scene skips, counted from 1. */
  private final int firstSkippedCall;

  private int calls;

  Scene(Implementation implementation, Supplier<List<String>> prints) {
    this(implementation, prints, Integer.MAX_VALUE);
  }

  private Scene(
      Implementation implementation, Supplier<List<String>> prints, int firstSkippedCall) {
    this.implementation = implementation;
    this.prints = prints;
    this.firstSkippedCall = firstSkippedCall;
  }

  /**
   * Returns a scene that skips the student's code from the last call of this scene on, and that
   * ends at the next expectation. That expectation is the rule which the last call was about.
   */
  Scene withoutLastCall() {
    return new Scene(implementation, List::of, calls);
  }

  private void call(Runnable call) {
    calls++;
    if (!isSkipping()) {
      call.run();
    }
  }

  private boolean isSkipping() {
    return calls >= firstSkippedCall;
  }

  public Implementation implementation() {
    return implementation.guardedBy(this::call);
  }

  /** Records what the script does next. */
  public void move(String line) {
    moves.add(line);
  }

  /** Records several moves as one line, and makes them. */
  public void move(String line, Runnable parts) {
    moves.add(line, parts);
  }

  /** Drops the student's prints so far. They belong to calls that the report does not tell. */
  public void forgetPrints() {
    List<String> unused = prints.get();
  }

  /**
   * Ends the script unless an expectation is met.
   *
   * @param expected what a right class does here, and by which rule of the chapter
   * @param seen what the student's class has done
   */
  public void expect(boolean isMet, String expected, String seen) {
    if (!isMet || isSkipping()) {
      throw new Ended(State.NEXT, expected, seen);
    }
  }

  /**
   * Names the rule of a script that ends without an expectation, for the report of an exception.
   */
  void endWith(String rule) {
    expect(true, rule, "");
  }

  /** Like {@link #expect}, for a condition that only prepares the rule of the script. */
  void require(boolean isMet, String expected, String seen) {
    if (!isSkipping()) {
      expect(isMet, expected, seen);
    }
  }

  /** Ends the script of an optional step unless the student has begun that step. */
  public void skipUnless(boolean isBegun, String howToBegin) {
    if (!isBegun && !isSkipping()) {
      throw new Ended(State.OPTIONAL, howToBegin, "");
    }
  }

  Moves moves() {
    return moves;
  }
}
