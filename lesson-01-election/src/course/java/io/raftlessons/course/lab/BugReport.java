package io.raftlessons.course.lab;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Bug.Edit;
import io.raftlessons.course.testrun.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * The text of {@code ./lab bug}.
 *
 * @param all whether to show every test of a bug in full, instead of the start of the first one
 * @param diff whether to show the lines that a bug changes, which may solve an exercise
 */
record BugReport(boolean all, boolean diff) {
  private static final int WIDTH = 100;
  private static final int BRIEF_LINES = 10;

  /** Returns the report that the options of the command ask for. */
  static BugReport of(List<String> options) {
    return new BugReport(options.contains("--all"), options.contains("--diff"));
  }

  /** Returns the tests to run. */
  List<String> tests(Bug bug) {
    return all ? bug.expect() : bug.expect().subList(0, 1);
  }

  /** Returns the lines that explain a bug. */
  List<String> description(Bug bug) {
    List<String> lines = new ArrayList<>(wrap("", bug.heading()));
    lines.addAll(wrap("", bug.text().replace('\n', ' ')));
    if (diff) {
      lines.add("");
      lines.add("Warning: the lines with - are from the reference solution, " + bug.file());
      for (Edit edit : bug.edits()) {
        edit.find().lines().forEach(line -> lines.add("- " + line));
        edit.replace().lines().forEach(line -> lines.add("+ " + line));
      }
    }
    return lines;
  }

  /** Returns the colour and the name of a test, and its failure. */
  List<String> result(Outcome outcome) {
    String why = outcome.colour() == Outcome.Colour.RED ? outcome.grade().why() : outcome.why();
    List<String> failure = wrap("  ", why);
    int shown = all ? failure.size() : Math.min(failure.size(), BRIEF_LINES);
    List<String> lines = new ArrayList<>();
    lines.add("%-6s %s".formatted(outcome.colour(), outcome.test()));
    lines.addAll(failure.subList(0, shown));
    if (shown < failure.size()) {
      lines.add("  ...");
    }
    return lines;
  }

  /** Returns the commands that show what this report leaves out. */
  List<String> moreCommands(String id) {
    List<String> lines = new ArrayList<>();
    if (!all) {
      lines.add("./lab bug %s --all   runs every test that detects the bug.".formatted(id));
    }
    if (!diff) {
      lines.add(
          "./lab bug %s --diff  shows the changed lines. Warning: they may solve an exercise."
              .formatted(id));
    }
    return lines;
  }

  /** Indents a text, and breaks its long lines at a space, or else within a word. */
  private static List<String> wrap(String indent, String text) {
    int room = WIDTH - indent.length();
    List<String> lines = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String rest = line.strip();
      while (rest.length() > room) {
        int space = rest.lastIndexOf(' ', room);
        int end = space > 0 ? space : room;
        lines.add(indent + rest.substring(0, end));
        rest = rest.substring(end).strip();
      }
      lines.add(indent + rest);
    }
    return lines;
  }
}
