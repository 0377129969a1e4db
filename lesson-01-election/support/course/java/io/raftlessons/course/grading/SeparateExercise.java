package io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * An exercise with a score of its own, which does not change the score of its lesson. The lesson
 * names its public class in a resource in {@code META-INF/services}.
 */
public interface SeparateExercise {
  boolean belongsTo(Lesson lesson);

  /** Returns the name of the score in tables and JSON files, such as {@code own_raft}. */
  String key();

  /** Returns the name of the score in a report. */
  String title();

  /** Returns the name of the file that a student hands in. */
  String file();

  /** Returns the texts of the source files from which any student may start in a lesson. */
  default List<String> givenCode(Lesson lesson) throws IOException {
    return List.of();
  }

  /**
   * Grades the files below {@link StudentImplementation#root}. The grader calls this method only in
   * the JVM of a submission.
   *
   * @throws RuntimeException if the files cannot be graded. The message tells the student why
   */
  SeparateScore grade() throws IOException, InterruptedException;

  /** Returns the separate exercise of a lesson, if the lesson has one. */
  static Optional<SeparateExercise> of(Lesson lesson) {
    return ServiceLoader.load(SeparateExercise.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(exercise -> exercise.belongsTo(lesson))
        .findFirst();
  }
}
