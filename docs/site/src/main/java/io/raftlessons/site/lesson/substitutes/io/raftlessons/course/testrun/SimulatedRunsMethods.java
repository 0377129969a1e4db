package io.raftlessons.site.lesson.substitutes.io.raftlessons.course.testrun;

import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import io.raftlessons.course.testrun.SimulatedRuns;
import io.raftlessons.site.lesson.LessonCode;

/** Runs the lesson's simulation without reflection. */
final class SimulatedRunsMethods {
  private SimulatedRunsMethods() {}

  public static Outcome of(String name, ClassLoader loader) {
    try {
      String why = LessonCode.simulation().firstFailure(SimulatedRuns.seeds(name));
      return new Outcome(name, why.isEmpty() ? Colour.GREEN : Colour.RED, 0, why);
    } catch (RuntimeException | Error broken) {
      return new Outcome(name, Colour.BROKEN, 0, broken.toString());
    }
  }
}
