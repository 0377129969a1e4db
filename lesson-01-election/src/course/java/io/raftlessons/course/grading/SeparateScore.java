package io.raftlessons.course.grading;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.grading.SeparateExercise.Part;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The score of a {@link SeparateExercise}, or of one of its parts.
 *
 * @param key the {@link SeparateExercise#key} of the exercise
 * @param report the lines for the student, of which the last one has the points
 * @param note why the files were not graded, and which versions of them the grader chose; usually
 *     ""
 * @param figures the columns of a leaderboard by their names, in their order. Lower numbers are
 *     better, and a text such as "more than 300" has no rank. No text contains "=" or ";"
 */
public record SeparateScore(
    String key, int points, List<String> report, String note, Map<String, String> figures) {
  /** The name that selects the separate exercise instead of a test. */
  public static final String JOB = "separate exercise";

  /** The system property for the file of the part that {@link #gradeHere} grades. */
  public static final String PART = "grade.part";

  /** The length of the longest report in characters. A report must fit into an outcome. */
  private static final int MAX_REPORT = 16_000;

  private static final Pattern FIGURE = Pattern.compile("([^=;]+)=([^=;]+);");

  public SeparateScore {
    report = List.copyOf(report);
  }

  /** Creates a score without figures. */
  public SeparateScore(String key, int points, List<String> report, String note) {
    this(key, points, report, note, Map.of());
  }

  /**
   * Grades the chosen {@link #PART} in this JVM, and returns the score as the outcome of a test.
   */
  public static Outcome gradeHere() {
    try {
      SeparateScore score = grade(System.getProperty(PART, ""));
      String text = score.figuresLine() + "\n" + score.text();
      Grade grade = new Grade(JOB, Grade.State.PASSED, score.points, score.points, 0, text, "");
      return new Outcome(JOB, Colour.GREEN, 0, "", grade);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return failed(Colour.BROKEN, "the grading was interrupted");
    } catch (CompilerErrors errors) {
      // The files lie in a temporary directory, whose name means nothing to the student.
      String lines =
          String.valueOf(errors.getMessage())
              .replaceAll("(?m)^.*[/\\\\](?=\\w+\\.java:\\d+: )", "");
      return new Outcome(JOB, Colour.RED, 0, lines, Grade.notRun(JOB, "not graded"));
    } catch (UsageException ofStudent) {
      return failed(Colour.RED, String.valueOf(ofStudent.getMessage()));
    } catch (IOException | RuntimeException | Error e) {
      // Without an outcome, the grader would wait until the time limit.
      return failed(Colour.BROKEN, e.toString());
    }
  }

  private static SeparateScore grade(String file) throws IOException, InterruptedException {
    for (SeparateExercise exercise : SeparateExercise.of(Lesson.current())) {
      for (Part part : exercise.parts()) {
        if (part.file().equals(file)) {
          return exercise.grade(part);
        }
      }
    }
    throw new IllegalArgumentException("no separate exercise has the file '" + file + "'");
  }

  private static Outcome failed(Colour colour, String why) {
    return new Outcome(
        JOB, colour, 0, why.replaceAll("\\s+", " "), Grade.notRun(JOB, "not graded"));
  }

  /** Returns the figures as the line that precedes the report in an outcome. */
  private String figuresLine() {
    StringBuilder line = new StringBuilder();
    figures.forEach((name, value) -> line.append(name).append('=').append(value).append(';'));
    return line.toString();
  }

  /** Returns the report as one text. A report that is too long loses its middle. */
  private String text() {
    String text = String.join("\n", report);
    int half = MAX_REPORT / 2;
    return text.length() <= MAX_REPORT
        ? text
        : text.substring(0, half) + "\n...\n" + text.substring(text.length() - half);
  }

  /** Returns the score that {@link #gradeHere} has sent, or 0 points with the reason. */
  public static SeparateScore of(SeparateExercise exercise, Part part, Outcome outcome) {
    if (outcome.colour() != Colour.GREEN) {
      return notGraded(exercise, part, outcome.why());
    }
    Grade grade = outcome.grade();
    List<String> lines = grade.why().lines().toList();
    Map<String, String> figures = new LinkedHashMap<>();
    for (Matcher figure = FIGURE.matcher(lines.get(0)); figure.find(); ) {
      figures.put(figure.group(1), figure.group(2));
    }
    List<String> report = lines.subList(1, lines.size());
    return new SeparateScore(exercise.key(), grade.clean(), report, "", figures);
  }

  /**
   * Returns 0 points with the reason. A reason of several lines, such as the errors of the
   * compiler, stands whole in the report, and its first line is the note.
   */
  public static SeparateScore notGraded(SeparateExercise exercise, Part part, String why) {
    List<String> lines = why.lines().toList();
    String first = lines.isEmpty() ? "" : lines.get(0);
    List<String> report = new ArrayList<>(lines.size() > 1 ? lines : List.of());
    report.add(part.title() + ": 0 points, not graded: " + first);
    return new SeparateScore(exercise.key(), 0, report, first);
  }

  /** Returns the score of a part that the submission does not contain. */
  public static SeparateScore missing(SeparateExercise exercise, Part part) {
    String why = "the submission has no " + part.file() + " with the package of this lesson";
    return notGraded(exercise, part, why);
  }

  /** Returns the score of an exercise from the scores of all its parts, in their order. */
  public static SeparateScore sum(SeparateExercise exercise, List<SeparateScore> parts) {
    if (parts.size() == 1) {
      return parts.get(0);
    }
    int points = 0;
    List<String> report = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      SeparateScore part = parts.get(i);
      points += part.points;
      report.addAll(part.report);
      report.add("");
      if (!part.note.isEmpty()) {
        String file = exercise.parts().get(i).file();
        notes.add(part.note.contains(file) ? part.note : file + ": " + part.note);
      }
    }
    report.add(exercise.title() + ": " + points + " of 100 points");
    return new SeparateScore(exercise.key(), points, report, String.join("; ", notes));
  }

  /** Returns the same score with sentences about its files, in the report and in the note. */
  public SeparateScore withNotes(List<String> sentences) {
    List<String> lines = new ArrayList<>();
    sentences.forEach(sentence -> lines.add("Note: " + sentence));
    lines.addAll(report);
    List<String> notes = new ArrayList<>(note.isEmpty() ? List.of() : List.of(note));
    notes.addAll(sentences);
    return new SeparateScore(key, points, lines, String.join("; ", notes), figures);
  }

  /** Returns the line of the report that has the points. */
  public String summary() {
    return report.get(report.size() - 1);
  }

  /** Returns the lines that follow the report of the lesson. */
  public List<String> lines() {
    List<String> lines =
        new ArrayList<>(List.of("", "This score does not count for the points of the lesson:"));
    lines.addAll(report);
    return lines;
  }

  /** Returns a figure as a number, or else as its text. A missing figure is "". */
  public Object figure(String name) {
    String text = figures.getOrDefault(name, "");
    return text.matches("\\d+(\\.\\d+)?") ? new BigDecimal(text) : text;
  }

  /** Returns the fields that a JSON file of the lesson's score gets, in Gradescope's format. */
  public static Map<String, Object> json(List<SeparateScore> scores) {
    Map<String, Object> points = new LinkedHashMap<>();
    List<Object> leaderboard = new ArrayList<>();
    for (SeparateScore score : scores) {
      points.put(score.key, score.points);
      for (String name : score.figures.keySet()) {
        if (score.figure(name) instanceof Number value) {
          leaderboard.add(new TreeMap<>(Map.of("name", name, "value", value, "order", "asc")));
        }
      }
    }
    Map<String, Object> json = new TreeMap<>();
    if (!points.isEmpty()) {
      json.put("extra_data", points);
    }
    if (!leaderboard.isEmpty()) {
      json.put("leaderboard", leaderboard);
    }
    return json;
  }
}
