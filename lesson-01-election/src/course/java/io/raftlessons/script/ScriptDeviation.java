package io.raftlessons.script;

import io.raftlessons.script.ScriptRun.BlockTrace;
import io.raftlessons.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The first event at which servers do something else than a script expects.
 *
 * @param event the number of the recorded event
 * @param sentence says what the server should do, and what it does
 */
public record ScriptDeviation(int event, String sentence) {
  /**
   * Plays a script.
   *
   * @param run a new run, to which no command was given
   * @return the first deviation; empty if the trace is the expected one, or if a command fails
   *     before there is a deviation
   */
  public static Optional<ScriptDeviation> of(Script script, CommandRun run) {
    List<BlockTrace> traces = new ArrayList<>();
    RuntimeException stopped = null;
    run.say(script.prose());
    for (int i = 0; i < script.blocks().size() && stopped == null; i++) {
      Script.Block block = script.blocks().get(i);
      run.say(block.prose());
      List<Trace.Line> lines = new ArrayList<>();
      try {
        for (Command command : block.commands()) {
          lines.addAll(run.play(command.text()));
        }
      } catch (ScriptException | Violation broken) {
        stopped = broken;
        lines.addAll(run.takeLines());
      }
      traces.add(new BlockTrace(lines, run.events()));
    }
    return new ScriptRun(script, traces, stopped)
        .differences().stream()
            .findFirst()
            .map(first -> new ScriptDeviation(first.event(), first.sentence()));
  }
}
