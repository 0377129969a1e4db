package io.raftlessons.course.grading;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Section;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.grading.Score.Line;
import io.raftlessons.course.grading.Score.Row;
import io.raftlessons.course.testrun.Grade;
import io.raftlessons.course.testrun.Grade.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Formats a score for the console. Failed tests come first, and the report fits on one screen. */
public final class ScoreText {
  /** The maximum number of lines of a report. */
  static final int MAX_LINES = 20;

  /**
   * How many lines of the student's output a report with a score shows. The report on a run of
   * single tests shows more of the output.
   */
  private static final int PRINTED_WITH_A_SCORE = 3;

  private final Score score;
  private final boolean mine;
  private final GradeDetails details;

  /**
   * Creates the report on a score.
   *
   * @param mine whether a student's code was graded, so that the report suggests what to do next
   */
  public ScoreText(Score score, boolean mine) {
    this(score, mine, GradeDetails.of(score));
  }

  ScoreText(Score score, boolean mine, GradeDetails details) {
    this.score = score;
    this.mine = mine;
    this.details = details;
  }

  public List<String> lines() {
    List<String> head = new ArrayList<>(List.of(heading()));
    Optional<String> nothing = commonReason();
    if (nothing.isPresent()) {
      nothing.get().lines().map(line -> "  " + line).forEach(head::add);
      return ScreenLines.fit(head, MAX_LINES);
    }
    score.limit().ifPresent(limit -> head.add("  " + limit));
    List<String> tail = new ArrayList<>();
    String atFault = details.atFault().map(ExerciseId::toString).orElse("");
    addNames(tail, "done", row -> row.points() == row.max() && !row.id().equals(atFault), Row::id);
    addNames(tail, "not started", ScoreText::waits, this::withNeededExercises);
    addNotRun(tail);
    addWarnings(tail);
    score.notes().forEach(note -> tail.add("  " + note));
    tail.add("  " + sections());
    if (mine) {
      tail.add(new NextExercise(score, details).inWords());
    }
    return around(head, tail, PRINTED_WITH_A_SCORE);
  }

  /** Returns the report on an exercise that was graded alone, without the score of the lesson. */
  List<String> ofAlone() {
    NextExercise next = new NextExercise(score, details);
    String right =
        details.open().stream()
            .map(ExerciseId::of)
            .filter(id -> id.isOf(score.lesson()))
            .sorted()
            .findFirst()
            .map(id -> "Next: ./lab %s (%s)".formatted(id, score.title(id)))
            .orElse("Next: ./lab grades all exercises together");
    List<String> tail = new ArrayList<>(score.notes());
    tail.add(details.red().isEmpty() ? right : next.inWords());
    return around(List.of(next.verdict()), tail, PRINTED_WITH_A_SCORE);
  }

  /** Returns the report on a run of some tests, which has no score. */
  List<String> ofPart() {
    Optional<String> nothing = commonReason();
    if (nothing.isPresent()) {
      return ScreenLines.fit(nothing.get().lines().toList(), MAX_LINES);
    }
    long green = details.lines().stream().filter(l -> l.grade().state() == State.PASSED).count();
    long ran = details.lines().stream().filter(l -> l.grade().state() != State.NOT_RUN).count();
    List<String> head =
        List.of(
            String.format(
                Locale.ROOT,
                "Lesson %s: %d of %d tests green. The other tests were not run",
                score.lesson().number(),
                green,
                ran));
    List<String> tail = new ArrayList<>(score.notes());
    addNames(tail, "not started", ScoreText::waits, this::withNeededExercises);
    return around(head, tail, MAX_LINES);
  }

  /**
   * Returns the first and the last lines of a report, with as many failed tests between them as fit
   * on the screen.
   *
   * @param printed how many lines of the student's output the report shows
   */
  private List<String> around(List<String> head, List<String> tail, int printed) {
    List<String> lines = new ArrayList<>(head);
    int room = MAX_LINES - ScreenLines.height(head) - ScreenLines.height(tail);
    List<Line> red = details.red();
    for (int i = 0; i < red.size(); i++) {
      int more = red.size() - i - 1;
      int free = room - (more > 0 ? 1 : 0);
      List<String> test = i == 0 ? firstRed(free, printed) : redTest(red.get(i)).lines();
      if (ScreenLines.height(test) > free) {
        String tests = more == 0 ? "test" : "tests";
        lines.add(
            String.format(
                Locale.ROOT, "... and %d more red %s: target/score/score.html", more + 1, tests));
        break;
      }
      lines.addAll(test);
      room -= ScreenLines.height(test);
    }
    lines.addAll(tail);
    return lines;
  }

  private List<String> firstRed(int room, int most) {
    List<String> all = details.printed();
    List<String> last = all.subList(Math.max(0, all.size() - most), all.size());
    return redTest(details.red().get(0)).lines(details.atFault(), last, room);
  }

  private RedTest redTest(Line line) {
    return new RedTest(score.lesson(), line, mine, details.alone(), details.lines().size() > 1);
  }

  private String heading() {
    String points = String.format(Locale.ROOT, "%d/%d", score.points(), score.max());
    return String.format(
        Locale.ROOT,
        "Lesson %s: %s%s   %.1f s",
        score.lesson().number(),
        score.whose().equals(TestedImplementation.YOURS) ? "" : score.whose() + "   ",
        points,
        score.millis() / 1000.0);
  }

  /** Returns the reason why no test could be graded; empty if there are results. */
  private Optional<String> commonReason() {
    List<String> reasons = details.lines().stream().map(line -> line.grade().why()).toList();
    Optional<String> broken =
        reasons.stream()
            .filter(why -> why.contains(StudentCode.BROKEN))
            .map(why -> why.substring(why.indexOf(StudentCode.BROKEN)))
            .findFirst();
    boolean none = details.lines().stream().allMatch(l -> l.grade().state() == State.NOT_RUN);
    return broken.isEmpty() && none && reasons.stream().distinct().count() == 1
        ? Optional.of(reasons.get(0))
        : broken;
  }

  /**
   * Returns whether the row contains no failed test, but a test that needs an exercise which is not
   * started.
   */
  private static boolean waits(Row row) {
    return !row.any(State.FAILED) && row.any(State.NOT_STARTED);
  }

  /**
   * Returns the name of the row. If the student has started the exercise, but its tests need other
   * exercises that are not started, adds the ids of those.
   */
  private String withNeededExercises(Row row) {
    TreeSet<String> needed = new TreeSet<>();
    row.lines().stream()
        .filter(line -> line.grade().state() == State.NOT_STARTED)
        .forEach(line -> needed.add(line.grade().why()));
    return !row.isExercise() || details.open().contains(row.id()) || needed.contains(row.id())
        ? row.id()
        : row.id() + " (needs " + String.join(", ", needed) + ")";
  }

  private void addNames(
      List<String> lines, String what, Predicate<Row> which, Function<Row, String> name) {
    String names = score.rows().stream().filter(which).map(name).collect(Collectors.joining(" "));
    if (!names.isEmpty()) {
      lines.add("  " + what + ": " + names);
    }
  }

  private void addWarnings(List<String> lines) {
    List<String> warnings = score.warnings();
    if (!warnings.isEmpty()) {
      int more = warnings.size() - 1;
      lines.add("  " + warnings.get(0) + (more == 0 ? "" : " (and " + more + " more)"));
    }
  }

  private void addNotRun(List<String> lines) {
    List<String> reasons =
        score.lines().stream()
            .filter(line -> line.grade().state() == State.NOT_RUN)
            .map(line -> line.grade().why())
            .toList();
    if (!reasons.isEmpty()) {
      String why = reasons.get(0).replaceFirst("^not run(: )?", "");
      lines.add(
          String.format(
                  Locale.ROOT,
                  "  not run: %d of %d graded tests",
                  reasons.size(),
                  score.tests().size())
              + (why.isEmpty() ? "" : ", because " + why));
    }
  }

  private String sections() {
    List<String> sections = new ArrayList<>();
    for (Section section : Section.values()) {
      sections.add(
          section.inWords()
              + " "
              + score.points(section)
              + "/"
              + section.points()
              + share(section));
    }
    return String.join("   ", sections);
  }

  private String share(Section section) {
    for (Line line : score.lines()) {
      Grade grade = line.grade();
      if (line.test().section() == section && grade.total() > 1) {
        return " (" + grade.clean() + " of " + grade.total() + " seeds clean)";
      }
    }
    return "";
  }
}
