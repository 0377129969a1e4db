package io.raftlessons.course.trace;

import io.raftlessons.sim.Scenario;
import java.io.IOException;

/**
 * The runs of a lesson for which there can be a trace page: its scenarios, and the seeds of its
 * simulation. The lesson names its public class in the resource {@code
 * META-INF/services/io.raftlessons.course.trace.LessonTraces}.
 */
public interface LessonTraces {
  /** Returns the name of the lesson's directory. */
  String lesson();

  /** Returns the lesson's simulation. */
  Scenario simulation();

  /** Returns the simple name of the test class that runs the simulation. */
  String simulationTest();

  /**
   * Plays a scenario of this lesson.
   *
   * @param name the name of a script, or of a scenario that is written in Java
   */
  Shown scenario(String name) throws IOException;

  /**
   * A scenario that was played.
   *
   * @param title describes the scenario in one line
   */
  record Shown(String title, Recording recording) {}
}
