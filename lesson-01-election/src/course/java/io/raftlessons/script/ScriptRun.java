package io.raftlessons.script;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of playing a script.
 *
 * @param traces the traces of the blocks that were played; the last one is incomplete if the script
 *     stopped
 * @param stopped the error at which the script stopped, or null if it was played to its end
 */
record ScriptRun(Script script, List<BlockTrace> traces, @Nullable RuntimeException stopped) {
  /**
   * The trace of one block.
   *
   * @param eventsAtEnd the number of recorded events when the block ended
   */
  record BlockTrace(List<Trace.Line> lines, int eventsAtEnd) {
    List<String> texts() {
      return lines.stream().map(Trace.Line::text).toList();
    }
  }

  /** Returns a difference for each block whose trace is not the expected one. */
  List<TraceDifference> differences() {
    List<TraceDifference> differences = new ArrayList<>();
    for (int i = 0; i < traces.size(); i++) {
      Script.Block block = script.blocks().get(i);
      BlockTrace trace = traces.get(i);
      boolean cutShort = stopped != null && i == traces.size() - 1;
      List<String> expected =
          cutShort ? firstSteps(block.expected(), trace.texts()) : block.expected();
      TraceDifference difference =
          new TraceDifference(
              script.file(), block.line(), expected, trace.lines(), trace.eventsAtEnd());
      if (!difference.isEmpty()) {
        differences.add(difference);
      }
    }
    return differences;
  }

  /**
   * Returns only as many steps of the expected trace as were played. The script stopped before the
   * other steps, so their absence is not a difference.
   */
  private static List<String> firstSteps(List<String> expected, List<String> happened) {
    long steps = happened.stream().filter(line -> !line.startsWith(" ")).count();
    List<String> first = new ArrayList<>();
    for (String line : expected) {
      if (!line.startsWith(" ") && steps-- == 0) {
        break;
      }
      first.add(line);
    }
    return first;
  }
}
