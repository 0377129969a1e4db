package io.raftlessons.site.lesson;

import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.sim.SimulationSuite;
import org.junit.jupiter.api.TestReporter;

/**
 * The calls that a JVM makes by reflection. The build of a lesson replaces this class by one that
 * has code for that lesson.
 */
public final class LessonCode {
  private LessonCode() {}

  /** Creates a test class and runs one of the cases that {@link BrowserTests} lists. */
  static native void runCase(int number, TestReporter reporter) throws Throwable;

  public static native LessonPlay play();

  public static native SimulationSuite simulation();

  /**
   * Returns a factory that asks {@link StudentServers#create} first. Returns the reference's
   * factory for a part of another lesson.
   */
  public static native <F> F factory(Class<F> factory, F reference);
}
