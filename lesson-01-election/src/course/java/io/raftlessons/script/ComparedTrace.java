package io.raftlessons.script;

import io.raftlessons.course.trace.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The part of a trace that a graded script compares with the expected trace. Of a server's state,
 * only the fields that the paper and the thesis define are compared. The counted votes and the
 * progress of followers are not compared, because a solution may record them in another way or
 * discard them early.
 */
final class ComparedTrace {
  private static final Set<String> DEFINED =
      Set.of(
          "role",
          "currentTerm",
          "votedFor",
          "leader",
          "commitIndex",
          "lastApplied",
          "log",
          "persisted",
          "configuration",
          "committedConfiguration");

  /** A line that shows what a step changed, or the output of the command {@code state}. */
  private static final Pattern STATE =
      Pattern.compile("(  |[a-z][a-z0-9]*: )([A-Za-z][A-Za-z0-9]*=.*)");

  private final List<String> lines = new ArrayList<>();

  /**
   * For each compared line, its index in the whole trace. The last element is the length of the
   * trace.
   */
  private final List<Integer> positions = new ArrayList<>();

  ComparedTrace(List<String> trace) {
    for (int i = 0; i < trace.size(); i++) {
      Matcher state = STATE.matcher(trace.get(i));
      String compared = state.matches() ? defined(state.group(2)) : trace.get(i);
      if (!compared.isEmpty()) {
        lines.add(state.matches() ? state.group(1) + compared : compared);
        positions.add(i);
      }
    }
    positions.add(trace.size());
  }

  private static String defined(String fields) {
    return Fields.of(fields).entrySet().stream()
        .filter(field -> DEFINED.contains(field.getKey()))
        .map(Map.Entry::toString)
        .collect(Collectors.joining(" "));
  }

  List<String> lines() {
    return lines;
  }

  /** Returns the index that a compared line has in the whole trace. */
  int position(int line) {
    return positions.get(line);
  }
}
