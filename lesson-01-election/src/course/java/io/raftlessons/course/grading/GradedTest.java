package io.raftlessons.course.grading;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.course.testrun.Grade;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * A test that is worth points.
 *
 * @param id the name of the test in a bug: {@code package.Class#method} below {@code
 *     io.raftlessons.}, with the outermost class
 * @param selector the name of the test for {@code -Dtest=}: {@code Class$Nested#method}
 * @param exercises the exercises that the test needs. The test grades the first of these exercises,
 *     and belongs to the same lesson as this exercise
 */
public record GradedTest(
    String id,
    String selector,
    int points,
    Section section,
    List<String> exercises,
    List<String> rules,
    List<String> bugs) {
  private static final String ROOT = "io.raftlessons.";

  public GradedTest {
    exercises = List.copyOf(exercises);
    rules = List.copyOf(rules);
    bugs = List.copyOf(bugs);
    if (exercises.isEmpty() || rules.isEmpty() || bugs.isEmpty()) {
      throw new IllegalArgumentException(
          id + " has points, but lacks an exercise, a rule or a bug");
    }
  }

  /**
   * Returns the points for a result of this test. The points for a partial result are rounded down,
   * so that only a run without any failure gets all points.
   */
  public int pointsFor(Grade grade) {
    return grade.total() == 0 ? 0 : (int) ((long) points * grade.clean() / grade.total());
  }

  /**
   * Returns the graded test for a method; empty if the method is worth no points. Later lessons
   * inherit some test methods of earlier ones, and {@link #lesson} returns the lesson that grades
   * the test.
   *
   * @param type the class that is run, which may inherit the method
   */
  public static Optional<GradedTest> of(Class<?> type, Method method) {
    Optional<Points> points = AnnotationSupport.findAnnotation(method, Points.class);
    return points.map(
        worth ->
            new GradedTest(
                id(type, method),
                type.getName().substring(type.getPackageName().length() + 1)
                    + "#"
                    + method.getName(),
                worth.value(),
                worth.section(),
                values(type, method, Exercise.class, Exercise::value),
                values(type, method, Rule.class, Rule::value),
                values(type, method, Bugs.class, Bugs::value)));
  }

  private static String id(Class<?> type, Method method) {
    Class<?> outermost = type;
    for (Class<?> c = type; c != null; c = c.getEnclosingClass()) {
      outermost = c;
    }
    return outermost.getName().replace(ROOT, "") + "#" + method.getName();
  }

  /**
   * Returns the values of the method's annotation, or of the annotation on the nearest enclosing
   * class.
   */
  private static <A extends Annotation> List<String> values(
      Class<?> type, Method method, Class<A> annotation, Function<A, String[]> value) {
    Optional<A> found = AnnotationSupport.findAnnotation(method, annotation);
    for (Class<?> c = type; c != null && found.isEmpty(); c = c.getEnclosingClass()) {
      found = AnnotationSupport.findAnnotation(c, annotation);
    }
    return found.map(value).map(List::of).orElse(List.of());
  }

  /**
   * Returns the name of the test as words. For example, {@code duplicateVotesCountOnce} becomes
   * "duplicate votes count once".
   */
  public String inWords() {
    String name =
        id.substring(id.indexOf('#') + 1)
            .replace("_", ": ")
            .replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", " ")
            .toLowerCase(Locale.ROOT);
    return switch (section) {
      case SCENARIOS -> "scenario: " + name;
      case SIMULATION -> "simulation: " + name;
      default -> name;
    };
  }

  /** Returns the number of the lesson to which the test belongs. */
  public String lesson() {
    return exercise().substring(0, exercise().indexOf('.'));
  }

  /** Returns the exercise that the test grades. */
  public String exercise() {
    return exercises.get(0);
  }
}
