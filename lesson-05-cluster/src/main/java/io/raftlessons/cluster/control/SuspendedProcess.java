package io.raftlessons.cluster.control;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A process that Ctrl-Z or SIGSTOP has suspended. The kernel still accepts its connections.
 *
 * @param group the id of its process group, all of which Ctrl-Z suspends
 */
record SuspendedProcess(long group) {
  /** Returns the process if it is suspended; empty otherwise, and on other systems than Linux. */
  static Optional<SuspendedProcess> find(long pid) {
    String line;
    try {
      line = Files.readString(Path.of("/proc/" + pid + "/stat"), ISO_8859_1);
    } catch (IOException endedOrNotLinux) {
      return Optional.empty();
    }
    // The state, the parent and the group follow the program's name, which is in parentheses.
    String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", 4);
    return fields[0].equals("T")
        ? Optional.of(new SuspendedProcess(Long.parseLong(fields[2])))
        : Optional.empty();
  }

  /** Returns the shell command that lets the process and its children continue. */
  String resumeCommand() {
    return "kill -s CONT -- -" + group;
  }
}
