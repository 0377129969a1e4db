package io.raftlessons.site.lesson.substitutes.io.raftlessons.course.testrun;

import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import io.raftlessons.site.lesson.BrowserTests;

/** Runs a graded test without JUnit's engine. */
public final class TestRun {
  private TestRun() {}

  public static Outcome of(String test, ClassLoader loader, Runnable whenItFails) {
    Grade grade = BrowserTests.run(test, whenItFails);
    Colour colour =
        switch (grade.state()) {
          case PASSED -> Colour.GREEN;
          case FAILED -> Colour.RED;
          case NOT_STARTED, NOT_RUN -> Colour.BROKEN;
        };
    return new Outcome(test, colour, grade.millis(), grade.why(), grade);
  }
}
