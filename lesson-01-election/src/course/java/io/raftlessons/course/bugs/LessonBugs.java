package io.raftlessons.course.bugs;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.sim.SimulationSuite;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Supplies the facts about a lesson's known bugs that are not in their files. The lesson names its
 * public class in the resource {@code META-INF/services/io.raftlessons.course.bugs.LessonBugs}.
 */
public interface LessonBugs {
  /** Returns the name of the lesson's directory. */
  String lesson();

  /** Returns the simulation that must detect a bug. */
  Class<? extends SimulationSuite> simulation(Bug bug);

  /** Returns bugs that are generated and have no file. The variants of a bug have the same id. */
  default List<Bug> generated() {
    return List.of();
  }

  /** Returns a lesson's {@code LessonBugs}, or nothing if the lesson is not on the class path. */
  static Optional<LessonBugs> of(Lesson lesson) {
    return ServiceLoader.load(LessonBugs.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(bugs -> bugs.lesson().equals(lesson.name()))
        .findFirst();
  }
}
