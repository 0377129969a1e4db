package io.raftlessons.course.exercise;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A class that a student writes. For example, {@code MyElection} extends {@code ReferenceElection}
 * and overrides the methods of the exercises. Both are in the same package.
 *
 * @param lesson the lesson that contains the exercises
 * @param below the name of the reference's class without {@code io.raftlessons.}, such as {@code
 *     election.ReferenceElection}
 */
public record StudentPart(Lesson lesson, String below) {
  /** Returns the classes that a student writes in a lesson. */
  public static List<StudentPart> of(Lesson lesson) throws IOException {
    return Assignment.of(lesson).stream()
        .flatMap(exercise -> exercise.methods().stream())
        .map(ExerciseMethod::part)
        .distinct()
        .toList();
  }

  /** Returns the full name of the reference's class. */
  public String solution() {
    return "io.raftlessons." + below;
  }

  /** Returns the full name of the student's class, such as {@code ...election.MyElection}. */
  public String type() {
    return solution().replace(".Reference", ".My");
  }

  /** Returns the simple name of the student's class, such as {@code MyElection}. */
  public String name() {
    return type().substring(type().lastIndexOf('.') + 1);
  }

  /** Returns the path of the student's file below a source root. */
  public String file() {
    return type().replace('.', '/') + ".java";
  }

  /** Returns the file that the student edits. */
  public Path starterFile() {
    return lesson.directory().resolve("src/exercise/java").resolve(file());
  }

  /** Returns the source file of the reference's class. */
  public Path reference() {
    return lesson
        .directory()
        .resolve("src/main/java")
        .resolve(solution().replace('.', '/') + ".java");
  }

  /** Returns the source file that describes the methods: that of the base class or interface. */
  public Path base() {
    String name = solution().substring(solution().lastIndexOf('.') + 1);
    Path base = reference().resolveSibling(name.replace("Reference", "Abstract") + ".java");
    return Files.exists(base)
        ? base
        : reference().resolveSibling(name.replace("Reference", "") + ".java");
  }
}
