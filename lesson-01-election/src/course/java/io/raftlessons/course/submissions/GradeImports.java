package io.raftlessons.course.submissions;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Writes the grades as tables that Moodle and Canvas can import. {@code moodle.csv} has the columns
 * of Moodle's offline grading worksheet, and {@code canvas.csv} has the columns of a gradebook that
 * was exported from Canvas.
 */
final class GradeImports {
  /** The columns that describe a student in Moodle. */
  private static final List<String> MOODLE =
      List.of("Full name", "Identifier", "Username", "ID number", "Email address");

  /** The columns that describe a student in Canvas. */
  private static final List<String> CANVAS =
      List.of("Student", "ID", "SIS User ID", "SIS Login ID", "Section");

  /** The columns that identify nobody, because several students can have the same value. */
  private static final List<String> AMBIGUOUS = List.of("Full name", "Student", "Section");

  /** Tells an instructor which columns a roster needs. */
  static final String NEEDS =
      "Moodle needs a value in the column 'Username', 'ID number' or 'Email address', and Canvas in 'ID', 'SIS User ID' or 'SIS Login ID'.";

  /** The maximum grade of the assignment. Moodle ignores grades above this maximum. */
  private static final int MOODLE_MAX = 100;

  private final List<String> moodle = new ArrayList<>();
  private final List<String> canvas = new ArrayList<>();
  private final Instant time;

  /**
   * Creates empty tables.
   *
   * @param time the time of the grading. Moodle does not replace a grade that was entered after
   *     this time
   */
  GradeImports(Lesson lesson, Track track, Instant time) {
    this.time = time.truncatedTo(ChronoUnit.SECONDS);
    moodle.add(line(MOODLE, "Grade", "Last modified (grade)"));
    // Canvas finds the assignment by this title, so the tracks of a lesson must not share it.
    String subject = track.separate().map(exercise -> ": " + exercise.title()).orElse("");
    canvas.add(line(CANVAS, "Lesson " + lesson.number() + subject));
    canvas.add(line(List.of("    Points Possible", "", "", "", ""), 100));
  }

  /** Returns the columns that describe a student in Moodle or Canvas. */
  static List<String> columns() {
    return Stream.concat(MOODLE.stream(), CANVAS.stream()).toList();
  }

  /**
   * Adds a grade to each table in which the student can be identified.
   *
   * @param student the names and ids of the student, by column
   * @return whether a table contains the grade
   */
  boolean add(Map<String, String> student, int points) {
    boolean inMoodle = isKnown(student, MOODLE);
    boolean inCanvas = isKnown(student, CANVAS);
    if (inMoodle) {
      moodle.add(line(values(student, MOODLE), Math.min(points, MOODLE_MAX), time));
    }
    if (inCanvas) {
      canvas.add(line(values(student, CANVAS), points));
    }
    return inMoodle || inCanvas;
  }

  /** Writes the tables that contain at least one grade. */
  void write(Path directory) throws IOException {
    if (hasMoodle()) {
      TextFile.writeLines(directory.resolve("moodle.csv"), moodle);
    }
    if (canvas.size() > 2) {
      TextFile.writeLines(directory.resolve("canvas.csv"), canvas);
    }
  }

  /** Returns whether the table for Moodle contains a grade. */
  boolean hasMoodle() {
    return moodle.size() > 1;
  }

  /** Returns whether Moodle or Canvas can identify a student. */
  static boolean isKnown(Map<String, String> student) {
    return !ids(student).isEmpty();
  }

  /** Returns each value that identifies a student, in words such as "ID 12". */
  static List<String> ids(Map<String, String> student) {
    return columns().stream()
        .filter(
            column -> !AMBIGUOUS.contains(column) && !student.getOrDefault(column, "").isEmpty())
        .map(column -> column + " " + student.get(column))
        .toList();
  }

  private static boolean isKnown(Map<String, String> student, List<String> columns) {
    return columns.stream()
        .filter(c -> !AMBIGUOUS.contains(c))
        .anyMatch(c -> !student.getOrDefault(c, "").isEmpty());
  }

  private static List<String> values(Map<String, String> student, List<String> columns) {
    return columns.stream().map(column -> student.getOrDefault(column, "")).toList();
  }

  private static String line(List<String> cells, Object... more) {
    List<Object> all = new ArrayList<>(cells);
    all.addAll(List.of(more));
    return Csv.line(all);
  }
}
