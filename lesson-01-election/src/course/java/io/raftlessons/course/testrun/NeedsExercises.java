package io.raftlessons.course.testrun;

import io.raftlessons.course.Exercise;
import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.NotStarted;
import io.raftlessons.course.Points;
import io.raftlessons.course.Section;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.exercise.StudentCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Aborts a test of an exercise that is not written, because it would only test the reference. A
 * test of a rule grades the first exercise that it names, and the reference's code may run in all
 * others. A scenario or a simulation grades all exercises that it names. JUnit applies this
 * extension to every test automatically.
 */
public final class NeedsExercises implements BeforeEachCallback {
  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    require(
        of(context),
        context
            .getTestMethod()
            .flatMap(method -> AnnotationSupport.findAnnotation(method, Points.class))
            .map(Points::section)
            .orElse(Section.RULES));
  }

  /**
   * Checks that the student has written what a test grades.
   *
   * @param exercises the exercises that the test names
   * @throws NotStarted if the test must not run
   */
  public static void require(List<String> exercises, Section section) throws IOException {
    if (exercises.isEmpty() || StudentImplementation.lessons().isEmpty()) {
      return;
    }
    Set<String> open = StudentCode.allOpen();
    for (String exercise : graded(exercises, section)) {
      if (open.contains(exercise)) {
        throw new NotStarted(exercise);
      }
    }
  }

  private static List<String> graded(List<String> exercises, Section section) {
    Optional<ExerciseId> alone = StudentImplementation.alone();
    if (alone.isPresent()) {
      return List.of(alone.get().toString());
    }
    return section == Section.RULES ? exercises.subList(0, 1) : exercises;
  }

  /** Returns the exercises that the test method names, or those of the nearest enclosing class. */
  private static List<String> of(ExtensionContext context) {
    Optional<Exercise> found =
        context.getTestMethod().flatMap(m -> AnnotationSupport.findAnnotation(m, Exercise.class));
    @Nullable Class<?> type = context.getRequiredTestClass();
    for (; type != null && found.isEmpty(); type = type.getEnclosingClass()) {
      found = AnnotationSupport.findAnnotation(type, Exercise.class);
    }
    return found.map(Exercise::value).map(List::of).orElse(List.of());
  }
}
