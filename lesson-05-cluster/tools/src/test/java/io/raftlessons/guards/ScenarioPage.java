package io.raftlessons.guards;

import io.raftlessons.cluster.log.script.PartitionCommands;
import io.raftlessons.snapshots.script.SnapshotPlay;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes {@code docs/reference/scenarios.md}: how to read and run the scripts. */
final class ScenarioPage {
  /** The lessons whose scripts the servers of later lessons replay. */
  static final List<String> LESSONS =
      List.of("lesson-01-election", "lesson-02-replication", "lesson-03-membership");

  /** The lesson whose servers play only its own scripts, which take snapshots. */
  static final String SNAPSHOTS = "lesson-04-snapshots";

  /** The lesson whose scripts play on the log of a partition. */
  static final String PARTITIONS = "lesson-05-cluster";

  private ScenarioPage() {}

  /** Returns the whole page. */
  static String markdown() {
    StringBuilder page =
        new StringBuilder(
            """
            # Scenarios

            A script plays a scenario step by step on real servers. Many scenarios come from the paper. Each script is a test: it
            runs the commands and compares the trace with the one below the line `----`. `./lab trace figure8` shows a scenario
            as a page in the browser, and `./lab play figure8` lets you continue it by hand. If you change the behaviour on
            purpose, this command writes the new traces and this page:

            ```
            .ci/regenerate scripts pages
            ```
            """);
    page.append("\nThe scripts are in these folders:\n\n");
    for (String lesson :
        Stream.concat(LESSONS.stream(), Stream.of(SNAPSHOTS, PARTITIONS)).toList()) {
      page.append("* [" + lesson + "](../../" + lesson + "/src/test/scripts)\n");
    }
    page.append(
        """

        ## How to read a trace

        Everything happens by command. A message waits until a command delivers it, a timer expires only by command, and a
        slow disk writes only when a command syncs it.

        | line | meaning |
        |---|---|
        | `b < a  AppendEntries ...` | b receives this message from a |
        | `a: heartbeat` | another event at a |
        | `  currentTerm=2 votedFor=c` | the event changes the server's state; the names are those of Figure 2 |
        | `  writes ...` | the server writes this to its disk |
        | `  > b c  AppendEntries ...` | the server sends this message to b and c |
        | `  applies x y` | its state machine applies these commands |
        | `  tells the client of x: ...` | the call of the client that sent x ends |
        | `  tells the operator who wants to ...` | the operator's change of the group or transfer of leadership ends |

        An entry is written as `index:term`. The servers of later lessons replay the scripts too, and the trace must be the
        same. From lesson 3 on, each log begins with the first configuration as entry 1:1. This makes all other indexes and
        terms one higher, so the trace subtracts one from them and leaves out the configurations.

        In lesson 5, the servers have the log of one partition, and `raft` stands for the Raft group that stores its chain.
        The segments are called `s1`, `s2` and so on. A range such as `7..8`, a tail and a commit include their last record.

        | scripts of | run on the servers of |
        |---|---|
        """);
    Map<String, List<String>> replays = ScriptReplays.all();
    for (String lesson : LESSONS) {
      page.append("| ").append(lesson);
      page.append(" | ").append(String.join(", ", replays.get(lesson))).append(" |\n");
    }
    Map<String, String> commands = new SnapshotPlay().commands().meanings();
    page.append("\n## Commands\n\n").append(list(commands));
    Map<String, String> partitions = PartitionCommands.all().meanings();
    List<String> common =
        partitions.keySet().stream()
            .filter(usage -> partitions.get(usage).equals(commands.get(usage)))
            .map(usage -> "`" + usage.split(" ")[0] + "`")
            .toList();
    partitions.entrySet().removeIf(each -> each.getValue().equals(commands.get(each.getKey())));
    page.append("\n## Commands of lesson 5\n\nThe commands ")
        .append(String.join(", ", common))
        .append(" are the same. These are different:\n\n")
        .append(list(partitions));
    return page.toString();
  }

  private static String list(Map<String, String> commands) {
    return commands.entrySet().stream()
        .map(command -> "* `" + command.getKey() + "`: " + command.getValue() + ".\n")
        .collect(Collectors.joining());
  }
}
