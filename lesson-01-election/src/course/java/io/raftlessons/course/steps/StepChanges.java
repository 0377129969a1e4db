package io.raftlessons.course.steps;

import java.util.ArrayList;
import java.util.List;

/** The lines that a step changes in one file, worded for the step's last hint. */
final class StepChanges {
  private static final int MAX_CONTEXT_LINES = 3;

  /** The length above which a difference gives up unchanged lines. */
  private static final int WANTED_LINES = 75;

  private final List<String> diff;
  private final List<Member> members;

  StepChanges(String before, String after) {
    diff = LineDiff.of(before, after);
    members = Member.allIn(after);
  }

  /** Returns the changed lines, with as many of their neighbours as a short hint has room for. */
  List<String> lines() {
    int context = MAX_CONTEXT_LINES;
    while (context > 0 && lines(context).size() > WANTED_LINES) {
      context--;
    }
    return lines(context);
  }

  private List<String> lines(int context) {
    List<String> lines = new ArrayList<>();
    int position = 0; // of the line in the text after the step
    boolean isAfterGap = false;
    for (int i = 0; i < diff.size(); i++) {
      String line = diff.get(i);
      boolean isShown = isNearChange(i, context) || isBeforeInsertion(i);
      if (isShown) {
        if (isAfterGap) {
          lines.add(gapBefore(position));
        }
        lines.add(line);
      }
      isAfterGap = !isShown;
      // The sign at the start of the line is as long as the line break that it lacks.
      position += line.startsWith("-") ? 0 : line.length();
    }
    return lines;
  }

  private boolean isNearChange(int index, int context) {
    return diff
        .subList(Math.max(0, index - context), Math.min(diff.size(), index + context + 1))
        .stream()
        .anyMatch(line -> !line.startsWith(" "));
  }

  /** A new line that replaces no other one needs a neighbour, or its place would be unknown. */
  private boolean isBeforeInsertion(int index) {
    return index + 1 < diff.size() && diff.get(index + 1).startsWith("+");
  }

  /** Names the method in whose body the next line lies. */
  private String gapBefore(int position) {
    return members.stream()
        .filter(member -> member.body() < position && position < member.end())
        .map(member -> "... in " + member.name())
        .findFirst()
        .orElse("...");
  }
}
