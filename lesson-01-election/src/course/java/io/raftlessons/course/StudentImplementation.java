package io.raftlessons.course;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads from the system properties whose code is tested.
 *
 * <p>{@code -Draft.impl=mine} selects the student's code for the lesson whose tests are running, or
 * for the lessons in {@code -Draft.mine=1,2}. All other code comes from the reference. {@code
 * -Dex=1.2} grades this exercise alone: the reference's code runs in the others. {@code
 * -Draft.exercises=DIR} sets another source root for the student's files.
 */
public final class StudentImplementation {
  /** System property for the exercises that are not written, if the files are compiled already. */
  public static final String OPEN = "raft.open";

  /**
   * System property for the exercises whose code is replaced to find out whether they are at fault,
   * separated by commas.
   */
  public static final String TRIED = "raft.tried";

  private StudentImplementation() {}

  /** Returns the lessons whose code comes from the student. */
  public static List<Lesson> lessons() throws IOException {
    if (!isChosen()) {
      return List.of();
    }
    String mine = System.getProperty("raft.mine", Lesson.current().number());
    List<String> numbers = List.of(mine.split(","));
    return Lesson.all().stream().filter(lesson -> numbers.contains(lesson.number())).toList();
  }

  /** Returns whether a student's code is tested. */
  public static boolean isChosen() {
    String impl = System.getProperty("raft.impl", "reference");
    if (!impl.matches("reference|mine|bug:.+")) {
      throw new IllegalArgumentException(
          "-Draft.impl=" + impl + " does not exist. Use reference, mine or bug:ID");
    }
    return impl.equals("mine");
  }

  /** Returns the exercise that is graded alone; empty if all are graded. */
  public static Optional<ExerciseId> alone() {
    return Optional.ofNullable(System.getProperty("ex")).map(ExerciseId::of);
  }

  /**
   * Returns a predicate for the exercises in which the reference's code runs, whatever the student
   * wrote: all except the one that is graded alone, and those in {@link #TRIED}.
   */
  public static Predicate<ExerciseId> replaced() {
    Optional<ExerciseId> alone = alone();
    List<String> tried = List.of(System.getProperty(TRIED, "").split(","));
    return exercise ->
        alone.filter(only -> !only.equals(exercise)).isPresent()
            || tried.contains(exercise.toString());
  }

  /** Returns whether the student's files are those in the lessons, and not in another root. */
  public static boolean isInClone() {
    return System.getProperty("raft.exercises") == null;
  }

  /** Returns the source root that contains the student's files. */
  public static Path root(Lesson lesson) {
    String root = System.getProperty("raft.exercises");
    return root == null ? lesson.directory().resolve("src/exercise/java") : Path.of(root);
  }

  /**
   * Returns the student's files that can belong to the exercises. The files of "your own Raft" are
   * graded apart, so that a mistake in them does not stop the exercises.
   */
  public static List<Path> files(Lesson lesson) throws IOException {
    try (Stream<Path> all = Files.walk(root(lesson))) {
      return all.filter(file -> file.getFileName().toString().matches("\\w+(?<!Test)\\.java"))
          .filter(file -> !file.toString().replace('\\', '/').contains("raftlessons/emptypage/"))
          .filter(file -> !file.endsWith("MyRaft.java"))
          .sorted()
          .toList();
    }
  }

  /** Runs tests in this JVM on the student's files in another source root. */
  public static <T> T whileTesting(Path exercises, Supplier<T> tests) {
    return with(Map.of("raft.impl", "mine", "raft.exercises", exercises.toString()), tests);
  }

  /**
   * Runs a task with other system properties, and restores the properties afterwards.
   *
   * @param settings the other properties; the value "" removes a property
   */
  public static <T> T with(Map<String, String> settings, Supplier<T> tests) {
    Properties before = new Properties();
    before.putAll(System.getProperties());
    try {
      settings.forEach(
          (key, value) -> {
            if (value.isEmpty()) {
              System.clearProperty(key);
            } else {
              System.setProperty(key, value);
            }
          });
      return tests.get();
    } finally {
      System.setProperties(before);
    }
  }

  /** Returns the arguments for another JVM that must test the same code. */
  public static List<String> jvmArguments() {
    return List.of("raft.impl", "raft.mine", "raft.exercises", "ex").stream()
        .filter(key -> System.getProperty(key) != null)
        .map(key -> "-D" + key + "=" + System.getProperty(key))
        .toList();
  }
}
