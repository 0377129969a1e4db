package io.raftlessons.course.grading;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.Repeat;
import io.raftlessons.course.grading.Score.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes a failed test in a report: its name in words, what it expected and saw, and the command
 * that repeats only this test.
 */
final class RedTest {
  private static final Pattern SEED = Pattern.compile("seed (\\d+) ");
  private static final String INDENT = "  ";

  private final Lesson lesson;
  private final Line line;
  private final boolean mine;
  private final Optional<ExerciseId> alone;
  private final boolean repeatable;

  /**
   * Creates the description of a test.
   *
   * @param mine whether the test ran on a student's code
   * @param alone the exercise that is graded alone, while the reference's code replaces the
   *     exercises after it
   * @param repeatable whether to name the command that repeats the test. After a run of this test
   *     alone, it is the command that the student has typed
   */
  RedTest(Lesson lesson, Line line, boolean mine, Optional<ExerciseId> alone, boolean repeatable) {
    this.lesson = lesson;
    this.line = line;
    this.mine = mine;
    this.alone = alone;
    this.repeatable = repeatable;
  }

  List<String> lines() {
    return lines(Optional.empty(), List.of(), Integer.MAX_VALUE);
  }

  /**
   * Returns the lines that fit into the available space, including what the test printed.
   *
   * @param atFault the exercise that makes the test fail, if it is known
   * @param printed the lines that the test printed
   * @param room the number of available lines
   */
  List<String> lines(Optional<ExerciseId> atFault, List<String> printed, int room) {
    String exercise = atFault.map(ExerciseId::toString).orElse(line.test().exercise());
    List<String> rules = line.test().rules();
    // The rules belong to the exercise that the test grades, and say nothing about another one.
    String broken =
        exercise.equals(line.test().exercise())
            ? (rules.size() == 1 ? ", rule " : ", rules ") + String.join(", ", rules)
            : "";
    String head = "%s (exercise %s%s)".formatted(line.test().inWords(), exercise, broken);
    List<String> tail = new ArrayList<>();
    if (!line.grade().trace().isEmpty()) {
      tail.add(INDENT + "page: " + page());
    }
    if (repeatable) {
      tail.add(INDENT + "repeat: " + command());
    }
    int left = room - ScreenLines.height(List.of(head)) - ScreenLines.height(tail);
    List<String> seen = ScreenLines.fit(seen(), left);
    left -= ScreenLines.height(seen);
    List<String> lines = new ArrayList<>(List.of(head));
    lines.addAll(seen);
    lines.addAll(lastOf(printed, left));
    lines.addAll(tail);
    return lines;
  }

  /** Returns what the test expected and saw, in one line if it fits. */
  private List<String> seen() {
    List<String> seen = line.grade().why().lines().toList();
    String joined = INDENT + String.join(" ", seen);
    return joined.length() <= ScreenLines.WIDTH
        ? List.of(joined)
        : seen.stream().map(text -> INDENT + text).toList();
  }

  /**
   * Returns the last lines of the student's output, as far as there is room. These lines are the
   * nearest to the failure.
   */
  private static List<String> lastOf(List<String> printed, int room) {
    List<String> last = new ArrayList<>();
    int left = room;
    for (int i = printed.size() - 1; i >= 0; i--) {
      String text = INDENT + "printed: " + printed.get(i);
      left -= ScreenLines.height(List.of(text));
      if (left < 0) {
        break;
      }
      last.add(0, text);
    }
    return last;
  }

  /** Returns the path of the trace page, relative to the directory of the lesson. */
  private String page() {
    String page = line.grade().trace();
    return page.substring(page.indexOf("target/traces/"));
  }

  /** Returns the command that repeats only this test. */
  String command() {
    Matcher seed = SEED.matcher(line.grade().why());
    String method = line.test().selector().replaceFirst(".*#", "");
    return Repeat.command(lesson.name(), mine ? method : line.test().selector(), mine, alone)
        + (seed.lookingAt() ? " -Dsim.seed=" + seed.group(1) : "");
  }
}
