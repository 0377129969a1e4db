package io.raftlessons.script;

import io.raftlessons.course.steps.LineDiff;
import java.util.ArrayList;
import java.util.List;

/** The lines in which a trace differs from the script, each with the step that it belongs to. */
final class TraceDifference {
  private static final String EXPECTED = "  expected: ";
  private static final String HAPPENED = "  happened: ";

  /** File and line of the first difference; empty if there is none. */
  private final String place;

  private final List<String> expected;
  private final List<Trace.Line> happened;
  private final int eventsAtEnd;

  private final StringBuilder text = new StringBuilder();
  private String step = "";

  /** Index of the first difference in {@code expected}; -1 if the traces are equal. */
  private int firstExpected = -1;

  /** Index of the first difference in {@code happened}. */
  private int firstHappened;

  /** Whether an expected line is missing at the first difference. */
  private boolean isMissing;

  /** Whether there is an unexpected line at the first difference. */
  private boolean isExtra;

  /**
   * Compares two traces.
   *
   * @param file the script's name
   * @param line the line of the script at which the expected trace begins
   * @param script the expected trace
   * @param run the trace of the run
   * @param eventsAtEnd the number of recorded events when the run's trace ended
   */
  TraceDifference(
      String file, int line, List<String> script, List<Trace.Line> run, int eventsAtEnd) {
    ComparedTrace comparedScript = new ComparedTrace(script);
    ComparedTrace comparedRun = new ComparedTrace(texts(run));
    expected = comparedScript.lines();
    happened = new ArrayList<>();
    for (int i = 0; i < comparedRun.lines().size(); i++) {
      int events = run.get(comparedRun.position(i)).events();
      happened.add(new Trace.Line(comparedRun.lines().get(i), events));
    }
    this.eventsAtEnd = eventsAtEnd;
    compare();
    place = isEmpty() ? "" : file + ":" + (line + comparedScript.position(firstExpected)) + ":\n";
  }

  private void compare() {
    int i = 0;
    int j = 0;
    boolean inFirst = true;
    for (String line : LineDiff.of(expected, texts(happened))) {
      if (line.startsWith(" ")) {
        inFirst = firstExpected < 0;
        i++;
        j++;
        continue;
      }
      if (firstExpected < 0) {
        firstExpected = i;
        firstHappened = j;
      }
      if (line.startsWith("-")) {
        isMissing |= inFirst;
        add(EXPECTED, expected, i++);
      } else {
        isExtra |= inFirst;
        add(HAPPENED, texts(happened), j++);
      }
    }
  }

  private void add(String what, List<String> trace, int at) {
    int head = stepOf(trace, at);
    if (head < at && !trace.get(head).equals(step)) {
      text.append("  event:    ").append(trace.get(head)).append('\n');
    }
    step = trace.get(head);
    text.append(what).append(trace.get(at)).append('\n');
  }

  private static List<String> texts(List<Trace.Line> trace) {
    return trace.stream().map(Trace.Line::text).toList();
  }

  /** Returns the index of the line that begins the step of a given line. */
  private static int stepOf(List<String> trace, int line) {
    int head = line;
    while (head > 0 && trace.get(head).startsWith(" ")) {
      head--;
    }
    return head;
  }

  /** Returns whether the traces are equal. */
  boolean isEmpty() {
    return firstExpected < 0;
  }

  /**
   * Returns the file and line of the first difference, and all lines that differ. A line that
   * happened at another place than expected is shown once.
   */
  String text() {
    List<String> lines = text.toString().lines().toList();
    List<String> shown = new ArrayList<>();
    for (String line : lines) {
      boolean isMoved = lines.contains(line.replace(EXPECTED, HAPPENED));
      if (line.startsWith(EXPECTED) && isMoved) {
        shown.add(line.replace(EXPECTED, "  moved:    "));
      } else if (!lines.contains(line.replace(HAPPENED, EXPECTED)) || !line.startsWith(HAPPENED)) {
        shown.add(line);
      }
    }
    return place + String.join("\n", shown) + (shown.isEmpty() ? "" : "\n");
  }

  /** Describes the first difference in a sentence. */
  String sentence() {
    String missing = isMissing ? expected.get(firstExpected) : "";
    String extra = isExtra ? happened.get(firstHappened).text() : "";
    if (extra.startsWith(" ") && !missing.startsWith(" ")) {
      missing = ""; // the missing line begins a later step
    } else if (isMissing && isExtra && !head(missing).equals(head(extra))) {
      extra = ""; // the unexpected line belongs to another step
    }
    List<String> trace = missing.isEmpty() ? texts(happened) : expected;
    return DifferenceWords.sentence(
        trace.get(stepOf(trace, missing.isEmpty() ? firstHappened : firstExpected)),
        missing,
        extra);
  }

  /** Returns the part of a line before its fields, or an empty string for an indented line. */
  private static String head(String line) {
    return line.startsWith(" ") ? "" : line.split("[:<]", 2)[0];
  }

  /** Returns the number of the recorded event at which the trace first differs from the script. */
  int event() {
    boolean stepLacksLine = isMissing && expected.get(firstExpected).startsWith(" ");
    boolean nextStepFollows =
        firstHappened == happened.size() || !happened.get(firstHappened).isDetail();
    int line = stepLacksLine && nextStepFollows ? firstHappened - 1 : firstHappened;
    return happened.isEmpty()
        ? Math.max(0, eventsAtEnd - 1)
        : eventOf(Math.max(0, Math.min(line, happened.size() - 1)));
  }

  private int eventOf(int line) {
    int head = stepOf(texts(happened), line);
    int next = line + 1;
    while (next < happened.size() && happened.get(next).isDetail()) {
      next++;
    }
    int end = next < happened.size() ? happened.get(next).events() : eventsAtEnd;
    int event = Math.max(happened.get(head).events(), happened.get(line).events() - 1);
    return Math.max(0, Math.min(end - 1, event));
  }
}
