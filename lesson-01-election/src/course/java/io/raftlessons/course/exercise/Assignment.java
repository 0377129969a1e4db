package io.raftlessons.course.exercise;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Fields;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Describes an exercise to the student. The file {@code src/exercise/exercises.txt} of a lesson
 * lists its exercises as {@link Fields}. Each exercise starts with its {@code id}.
 *
 * @param id the exercise's id, such as {@code 1.3}
 * @param title summarizes the task in a few words
 * @param methods the methods that the student writes
 * @param rules the rules that the code must obey, such as {@code RV-2}, separated by commas
 * @param minutes the time that the exercise takes, approximately
 * @param stars the difficulty, from 1 to 3
 * @param place where the lesson's text describes the exercise, such as {@code exercises/README.md}
 */
public record Assignment(
    String id,
    String title,
    List<ExerciseMethod> methods,
    String rules,
    int minutes,
    int stars,
    String place) {
  private static final String FILE = "src/exercise/exercises.txt";

  public Assignment {
    methods = List.copyOf(methods);
  }

  /** Returns the exercises of a lesson in their order; empty if it has none. */
  public static List<Assignment> of(Lesson lesson) throws IOException {
    return parse(lesson, lesson.directory().resolve(FILE), lines(lesson));
  }

  /**
   * Returns the id of the exercise that a command line names.
   *
   * @throws UsageException if no lesson has this exercise
   */
  public static ExerciseId knownId(String text) throws IOException {
    List<String> all = new ArrayList<>();
    for (Lesson lesson : Lesson.all()) {
      all.addAll(ids(lesson));
    }
    if (!all.contains(text)) {
      throw UsageException.unknown("exercise", text, all);
    }
    return ExerciseId.of(text);
  }

  /** Returns the ids of a lesson's exercises. Works without the classes of the lesson. */
  private static List<String> ids(Lesson lesson) throws IOException {
    return lines(lesson).stream()
        .filter(line -> line.startsWith("id:"))
        .map(line -> line.substring(3).strip())
        .toList();
  }

  private static List<String> lines(Lesson lesson) throws IOException {
    Path file = lesson.directory().resolve(FILE);
    return Files.exists(file) ? TextFile.readLines(file) : List.of();
  }

  /**
   * Parses a list of exercises.
   *
   * @throws IllegalArgumentException if the text does not have the expected format
   */
  static List<Assignment> parse(Lesson lesson, Path file, List<String> lines) {
    List<Assignment> assignments = new ArrayList<>();
    int from = 0;
    for (int i = 1; i <= lines.size(); i++) {
      if (i == lines.size() || lines.get(i).startsWith("id:")) {
        assignments.add(
            of(
                lesson,
                new Fields(
                    lines.subList(from, i),
                    from + 1,
                    problem -> new IllegalArgumentException(file + ": " + problem))));
        from = i;
      }
    }
    return assignments;
  }

  private static Assignment of(Lesson lesson, Fields fields) {
    Assignment assignment =
        new Assignment(
            fields.take("id"),
            fields.take("title"),
            Stream.of(fields.take("methods").split(",\\s+"))
                .map(method -> ExerciseMethod.of(lesson, method))
                .toList(),
            fields.take("rules"),
            number(fields, "minutes"),
            number(fields, "stars"),
            place(fields));
    fields.end();
    return assignment;
  }

  /** Returns the exercise's own page, or else the page that the lesson's exercises share. */
  private static String place(Fields fields) {
    if (fields.has("chapter")) {
      return fields.take("chapter");
    }
    number(fields, "step"); // released files have this key, but the id finds the section
    return "exercises/README.md";
  }

  private static int number(Fields fields, String key) {
    String value = fields.take(key);
    if (!value.matches("[0-9]{1,3}")) {
      throw fields.broken("'" + key + "' is not a number: " + value);
    }
    return Integer.parseInt(value);
  }

  /**
   * Finds an exercise by its id.
   *
   * @throws IllegalArgumentException if there is no such exercise
   */
  public static Assignment find(List<Assignment> assignments, String id) {
    return assignments.stream()
        .filter(assignment -> assignment.id().equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there is no exercise "
                        + id
                        + ". The exercises are "
                        + assignments.stream().map(Assignment::id).toList()));
  }

  /** Returns the lesson that contains this exercise. */
  Lesson lesson() {
    return methods.get(0).part().lesson();
  }

  /** Returns the rules, the place and the time in one line. */
  String summary() {
    return String.format(Locale.ROOT, "%s. %s; about %d minutes.", rules, place, minutes);
  }

  /** Returns whether these lines of a source file contain a method of the solution. */
  public boolean isSolvedIn(Path file, List<String> lines) {
    return methods.stream().anyMatch(method -> method.isIn(file, lines));
  }
}
