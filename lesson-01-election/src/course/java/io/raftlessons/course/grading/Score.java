package io.raftlessons.course.grading;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.Section;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Grade.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The results of a lesson's graded tests.
 *
 * @param whose describes the code that was graded
 * @param exercises the lesson's exercises, with their titles
 * @param warnings what the student should know about the files, one line each
 */
public record Score(
    Lesson lesson,
    String whose,
    List<Assignment> exercises,
    List<GradedTest> tests,
    Map<String, Grade> grades,
    List<String> warnings) {
  /** A graded test and its result. */
  public record Line(GradedTest test, Grade grade) {
    int points() {
      return test.pointsFor(grade);
    }

    /** Returns the rule that the test checks, and the failure. */
    String why() {
      return test.rules().get(0) + " " + grade.why();
    }
  }

  public Score {
    exercises = List.copyOf(exercises);
    tests = List.copyOf(tests);
    grades = Map.copyOf(grades);
    warnings = List.copyOf(warnings);
  }

  /** Creates the score of a lesson from its grades, which can be in any order. */
  public static Score of(Lesson lesson, String whose, List<GradedTest> tests, List<Grade> grades)
      throws IOException {
    Map<String, Grade> byTest = new TreeMap<>();
    grades.forEach(grade -> byTest.put(grade.test(), grade));
    return new Score(lesson, whose, Assignment.of(lesson), tests, byTest, List.of());
  }

  /** Returns the same score with these warnings. */
  public Score with(List<String> theseWarnings) {
    return new Score(lesson, whose, exercises, tests, grades, theseWarnings);
  }

  /** Returns the results of all graded tests in the order of a report. */
  List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    for (GradedTest test : tests) {
      Grade grade = grades.getOrDefault(test.id(), Grade.notRun(test.id(), "not run"));
      lines.add(new Line(test, grade));
    }
    // A failure that endangers data says more about an exercise than one that only costs time.
    lines.sort(
        Comparator.comparing((Line line) -> line.test().section())
            .thenComparing(line -> ExerciseId.of(line.test().exercise()))
            .thenComparing(line -> HarmlessFailure.isIn(line.grade().why()))
            .thenComparing(line -> HarmlessFailure.isOfSetUp(line.grade().why())));
    return lines;
  }

  /** Returns a line for each test that has passed with a note. */
  List<String> notes() {
    return lines().stream()
        .filter(line -> line.grade().state() == State.PASSED && !line.grade().why().isEmpty())
        .map(
            line ->
                "Note on "
                    + line.test().exercise()
                    + ", which costs no points: "
                    + line.grade().why())
        .toList();
  }

  /** Returns the tests in the order of a report: first by section, and then by exercise. */
  static List<GradedTest> sorted(List<GradedTest> tests) {
    return tests.stream()
        .sorted(
            Comparator.comparing(GradedTest::section)
                .thenComparing(test -> ExerciseId.of(test.exercise())))
        .toList();
  }

  /**
   * Returns the sum of the points of all tests, but not more than the limit for the broken rules. A
   * test of one rule has few points, and a server that breaks the rule is nevertheless wrong.
   */
  public int points() {
    return Math.min(earned(), most().points());
  }

  private int earned() {
    return lines().stream().mapToInt(Line::points).sum();
  }

  /** The highest score with the broken rules, and the reason. */
  private record Most(int points, String reason) {}

  /**
   * While a failure endangers data, the score is at most 60 % of the maximum. Each other broken
   * rule costs at least 5 %.
   */
  private Most most() {
    Optional<String> data = new DataRules().firstDanger(lines());
    if (data.isPresent()) {
      return new Most(max() * 60 / 100, data.get());
    }
    List<String> broken =
        lines().stream()
            .filter(line -> line.test().section() == Section.RULES)
            .filter(line -> line.grade().state() == State.FAILED)
            .map(line -> line.test().rules().get(0))
            .distinct()
            .toList();
    return new Most(
        max() * Math.max(60, 100 - 5 * broken.size()) / 100,
        String.join(", ", broken) + (broken.size() == 1 ? " is broken" : " are broken"));
  }

  /** Returns why the score is lower than the sum of the points; empty if it is not. */
  public Optional<String> limit() {
    Most most = most();
    return earned() > most.points()
        ? Optional.of(
            String.format(Locale.ROOT, "at most %d points while %s", most.points(), most.reason()))
        : Optional.empty();
  }

  public int points(Section section) {
    return lines().stream()
        .filter(line -> line.test().section() == section)
        .mapToInt(Line::points)
        .sum();
  }

  public int max() {
    return tests.stream().mapToInt(GradedTest::points).sum();
  }

  /** Returns whether every graded test ran. */
  boolean complete() {
    return lines().stream().noneMatch(line -> line.grade().state() == State.NOT_RUN);
  }

  long millis() {
    return lines().stream().mapToLong(line -> line.grade().millis()).sum();
  }

  /**
   * A row of a report. Such a row contains either the tests of one exercise, or the tests of a
   * section that covers all exercises.
   */
  record Row(String id, String title, List<Line> lines) {
    int points() {
      return lines.stream().mapToInt(Line::points).sum();
    }

    int max() {
      return lines.stream().mapToInt(line -> line.test().points()).sum();
    }

    /** Returns whether the row belongs to an exercise and not to a section. */
    boolean isExercise() {
      return id.contains(".");
    }

    boolean any(State state) {
      return lines.stream().anyMatch(line -> line.grade().state() == state);
    }
  }

  /** Returns the rows of the exercises in their order, followed by those of the sections. */
  List<Row> rows() {
    Map<ExerciseId, List<Line>> byExercise = new TreeMap<>();
    Map<Section, List<Line>> ofAll = new EnumMap<>(Section.class);
    for (Line line : lines()) {
      Section section = line.test().section();
      List<Line> row =
          section == Section.RULES
              ? byExercise.computeIfAbsent(
                  ExerciseId.of(line.test().exercise()), key -> new ArrayList<>())
              : ofAll.computeIfAbsent(section, key -> new ArrayList<>());
      row.add(line);
    }
    List<Row> rows = new ArrayList<>();
    byExercise.forEach((id, lines) -> rows.add(new Row(id.toString(), title(id), lines)));
    ofAll.forEach((section, lines) -> rows.add(new Row(section.inWords(), "", lines)));
    return rows;
  }

  /** Returns the exercise that follows another one; empty after the last exercise. */
  Optional<ExerciseId> next(ExerciseId exercise) {
    return exercises.stream()
        .map(next -> ExerciseId.of(next.id()))
        .filter(next -> next.isAfter(exercise))
        .min(Comparator.naturalOrder());
  }

  String title(ExerciseId id) {
    return exercises.stream()
        .filter(exercise -> exercise.id().equals(id.toString()))
        .map(Assignment::title)
        .findFirst()
        .orElse("");
  }
}
