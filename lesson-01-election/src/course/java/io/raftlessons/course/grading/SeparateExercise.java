package io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.SourceFile;
import io.raftlessons.course.steps.ChapterStep;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;

/**
 * An exercise with a score of its own, which does not change the score of its lesson. The lesson
 * names its public class in a resource in {@code META-INF/services}. The order of that resource is
 * the order of the columns in {@code grades.csv}.
 */
public interface SeparateExercise {
  /**
   * A class that is compiled and graded on its own, so that its mistakes cost only its own points.
   *
   * @param file the name of the file that a student hands in
   * @param title the name of the part's score in a report
   */
  record Part(String file, String title) {}

  boolean belongsTo(Lesson lesson);

  /** Returns the name of the score in tables and JSON files, such as {@code own_raft}. */
  String key();

  /** Returns the name of the score in a report. */
  String title();

  /** Returns the parts, which have 100 points together. */
  List<Part> parts();

  /** Returns the names of all files that a complete solution has in a lesson, without helpers. */
  default List<String> files(Lesson lesson) {
    return parts().stream().map(Part::file).toList();
  }

  /**
   * Returns whether one of the {@link #files} has only the code with which a lesson hands it out.
   */
  boolean isStarter(SourceFile file, Lesson lesson) throws IOException;

  /** Returns the texts of the source files from which any student may start in a lesson. */
  default List<String> givenCode(Lesson lesson) throws IOException {
    return List.of();
  }

  /** Returns the texts of our solutions whose copies the check for equal code names as such. */
  default List<String> referenceCode() throws IOException {
    return List.of();
  }

  /** Returns the texts that {@code ./lab raft skip} hands out, by step and in reading order. */
  default Map<ChapterStep, List<String>> codeAfterSteps() throws IOException {
    return Map.of();
  }

  /**
   * Grades a part from the files below {@link StudentImplementation#root}. The grader calls this
   * method only in the JVM of a submission.
   *
   * @throws RuntimeException if the files cannot be graded. The message tells the student why
   */
  SeparateScore grade(Part part) throws IOException, InterruptedException;

  /** Returns the separate exercises of a lesson. */
  static List<SeparateExercise> of(Lesson lesson) {
    return ServiceLoader.load(SeparateExercise.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(exercise -> exercise.belongsTo(lesson))
        .toList();
  }
}
