package io.raftlessons.site.raft;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.WalkResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Plays walks in a second worker for a {@link BrowserGrading}. The assistant goes backwards from
 * the last walk of a stage until it meets the grader, and then begins the next stage.
 */
final class Assistant {
  /**
   * A walk that the assistant has played.
   *
   * @param stage the position of the stage among the graded ones, from 0
   * @param hasPrinted whether the solution has printed during the walk
   */
  record Played(int stage, boolean hasPrinted, WalkResult result) {
    static Played parse(String line) {
      String[] fields = line.split(" ", -1);
      return new Played(
          Integer.parseInt(fields[0]),
          Boolean.parseBoolean(fields[1]),
          WalkResult.parse(fields[2]));
    }

    String line() {
      return stage + " " + hasPrinted + " " + result.text();
    }
  }

  private final InterpretedSolution solution;
  private final Implementation implementation;
  private final List<Goal> goals;
  private final Prints prints;

  /** The contents of the solution's static fields before the first walk. */
  private final Map<String, String> staticFields;

  /** The position of the current stage in {@link #goals}. */
  private int stage;

  /** The number of walks that the assistant has played in the current stage. */
  private int walks;

  Assistant(InterpretedSolution solution, List<Goal> goals, Prints prints) {
    this.solution = solution;
    this.goals = goals;
    this.prints = prints;
    implementation = solution.implementation().guardedBy(new ProgressReports(Map::of));
    staticFields = solution.staticFields();
  }

  /**
   * Plays walks that the grader has not reached, until the time is up.
   *
   * @return one line for each {@link Played} walk; "" if the assistant has finished
   */
  String play(int graderStage, int graderWalk, BooleanSupplier timeIsUp) {
    List<String> lines = new ArrayList<>();
    while (stage < goals.size() && (lines.isEmpty() || !timeIsUp.getAsBoolean())) {
      Goal goal = goals.get(stage);
      int walk = goal.walks() - ++walks;
      if (stage < graderStage || walk < (stage == graderStage ? graderWalk : 0)) {
        stage++;
        walks = 0;
        continue;
      }
      prints.take();
      WalkResult result = prints.discardedDuring(() -> WalkResult.play(implementation, goal, walk));
      if (!solution.staticFields().equals(staticFields)) {
        // The grader must see the change itself, and later walks can depend on the change.
        stage = goals.size();
        break;
      }
      lines.add(new Played(stage, prints.hasDiscarded(), result).line());
    }
    return String.join("\n", lines);
  }
}
