package io.raftlessons.emptypage.lab;

import io.raftlessons.script.CommandRun;
import io.raftlessons.script.ScriptException;
import io.raftlessons.sim.Violation;
import java.io.PrintStream;
import java.util.List;

/**
 * Runs {@code ./lab raft replay}: plays one story in the calling thread and without a time limit,
 * so that a debugger may pause the servers for any time.
 */
record StoryReplay(StoryPlay play, PrintStream out) {
  /** Prints each line of a script before it runs, and returns whether all rules have held. */
  boolean run(List<String> script) {
    CommandRun run = new CommandRun(play.servers(), play.commands(), play.wording(), play.checks());
    try {
      for (String line : script.stream().map(String::strip).toList()) {
        if (line.startsWith("#")) {
          out.println(line.substring(1).strip());
        } else if (!line.isEmpty()) {
          out.println("  " + line);
          print(run.run(line));
        }
      }
    } catch (Violation broken) {
      print(run.takeTrace());
      out.println("Broken rule: " + broken.rule());
      out.println(String.valueOf(broken.getMessage()).replace(broken.rule() + ": ", ""));
      return false;
    } catch (ScriptException impossible) {
      out.println("Your servers no longer follow this story: " + impossible.reason());
      out.println("Next: ./lab raft grades them again.");
      return false;
    }
    out.println("Your servers break no rule in this story. Next: ./lab raft grades them again.");
    return true;
  }

  private void print(List<String> trace) {
    trace.forEach(event -> out.println("      " + event));
  }
}
