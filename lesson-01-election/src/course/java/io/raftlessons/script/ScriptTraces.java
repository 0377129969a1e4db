package io.raftlessons.script;

import static java.util.Locale.ROOT;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.Repeat;
import io.raftlessons.course.trace.Recording;
import io.raftlessons.course.trace.RunDescription;
import io.raftlessons.course.trace.TracePage;
import io.raftlessons.sim.Violation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Writes trace pages for failed scripts. */
final class ScriptTraces {
  private ScriptTraces() {}

  /**
   * Writes the trace page of a script whose trace was not the expected one. The page opens at the
   * step that broke a rule, or else at the first step that differs from the script.
   *
   * @return what went wrong, with the command that opens the script to continue it by hand, and a
   *     last line with the path of the page
   */
  static String keep(ScriptSuite suite, String script, ScriptSuite.Recorded recorded) {
    ScriptRun run = recorded.run();
    RuntimeException stopped = run.stopped();
    List<TraceDifference> differences =
        stopped instanceof Violation ? List.of() : run.differences();
    List<String> lines = new ArrayList<>();
    differences.forEach(difference -> lines.add(difference.text()));
    if (stopped != null) {
      lines.add(String.valueOf(stopped.getMessage()));
    }
    String text =
        lines.isEmpty()
            ? "the script failed, but it did not fail again when it was repeated for this page"
            : lines.get(0);
    int step = run.traces().get(run.traces().size() - 1).eventsAtEnd() - 1;
    if (!differences.isEmpty()) {
      lines.add(0, differences.get(0).sentence());
      text = differences.get(0).sentence() + '\n' + text.strip();
      step = differences.get(0).event();
    }
    String rule = stopped instanceof Violation violation ? violation.rule() : "";
    Path page = write(suite, script, recorded.recording(), rule, text, Math.max(0, step));
    if (suite.isOwnLesson() && canBePlayed()) {
      String mine = RunDescription.currentImpl().equals("mine") ? " --mine" : "";
      lines.add(Math.min(1, lines.size()), "continue by hand: ./lab play " + script + mine);
    }
    lines.add("trace: " + page + "#" + Math.max(0, step));
    return String.join("\n", lines);
  }

  /**
   * Returns whether {@code ./lab play} can use the tested servers. It cannot if a known bug is in
   * them, because this class does not know which one.
   */
  private static boolean canBePlayed() {
    return RunDescription.currentImpl().equals("mine")
        || !"mutant".equals(ScriptTraces.class.getClassLoader().getName());
  }

  /** Returns the name of the test that replays a script. */
  private static String method(String script) {
    return Pattern.compile("-(.)").matcher(script).replaceAll(m -> m.group(1).toUpperCase(ROOT));
  }

  private static Path write(
      ScriptSuite suite, String script, Recording run, String rule, String text, int step) {
    String test = suite.getClass().getSimpleName();
    String module = Lesson.current().name();
    return TracePage.write(
        run,
        new RunDescription(
            test + "-" + script,
            module,
            RunDescription.currentImpl(),
            test,
            null,
            false,
            rule,
            text,
            step,
            Repeat.command(module, test + "#" + method(script)),
            0,
            0));
  }
}
