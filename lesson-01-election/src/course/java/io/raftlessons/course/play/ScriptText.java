package io.raftlessons.course.play;

import java.util.List;

/** Writes a play in the format of the files in {@code src/test/scripts}. */
final class ScriptText {
  private final StringBuilder text = new StringBuilder();
  private final StringBuilder trace = new StringBuilder();
  private boolean hasCommands;

  private ScriptText() {}

  /**
   * Returns the text of a script file after its title.
   *
   * @param lines the commands and comments that were played
   * @param traces the trace of each line
   */
  static String of(List<String> lines, List<List<String>> traces) {
    ScriptText script = new ScriptText();
    script.text.append("# Played by hand with ./lab play.\n\n");
    for (int i = 0; i < traces.size(); i++) {
      boolean comment = lines.get(i).startsWith("#");
      if (comment) {
        script.endBlock(); // comments can only be before the commands of a block
      }
      script.hasCommands |= !comment;
      script.text.append(lines.get(i)).append('\n');
      traces.get(i).forEach(line -> script.trace.append(line).append('\n'));
    }
    script.endBlock();
    return script.text.toString().strip() + "\n";
  }

  private void endBlock() {
    if (hasCommands) {
      text.append("----\n").append(trace).append('\n');
      trace.setLength(0);
      hasCommands = false;
    }
  }
}
