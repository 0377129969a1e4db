package io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;

/**
 * Describes the code that this JVM tests, according to {@code -Draft.impl} and {@code -Draft.mine}.
 */
final class TestedImplementation {
  /**
   * Describes the student's files of the graded lesson, if no other files of the student are
   * tested.
   */
  static final String YOURS = "your files";

  private static final String BUG = "bug:";

  private TestedImplementation() {}

  private static String name() {
    return System.getProperty("raft.impl", "reference");
  }

  /** Returns a description of the tested code. */
  static String inWords() {
    if (name().startsWith(BUG)) {
      return "the reference with bug " + name().substring(BUG.length());
    }
    if (!StudentImplementation.isChosen()) {
      return "the reference";
    }
    String own = Lesson.current().number();
    String lessons = System.getProperty("raft.mine", own);
    return lessons.equals(own) ? YOURS : "your files of the lessons " + lessons;
  }
}
