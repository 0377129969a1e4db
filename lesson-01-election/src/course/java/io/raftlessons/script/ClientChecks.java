package io.raftlessons.script;

import io.raftlessons.sim.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the answers to the commands {@code propose} and {@code read}. The checks read the trace
 * after each command, because an answer completes a future, which would swallow their exception.
 */
public final class ClientChecks {
  private static final String APPLIES = "  applies ";
  private static final Pattern ACKNOWLEDGES =
      Pattern.compile("  tells the client of (\\S+): applied.*");
  private static final Pattern READS = Pattern.compile("\\S+: read by (\\S+)");
  private static final Pattern ANSWERS = Pattern.compile("  tells the reader (\\S+): (.*)");

  /**
   * The reads of one reader that have no answer yet.
   *
   * @param mustSee the commands that were acknowledged before the oldest of these reads began
   */
  private record Pending(int count, Set<String> mustSee) {}

  private final Set<String> applied = new HashSet<>();
  private final Set<String> acknowledged = new TreeSet<>();
  private final Map<String, Pending> readers = new HashMap<>();

  /**
   * Checks the trace of the next command.
   *
   * @throws Violation if a command is acknowledged too early, or if a read is stale
   */
  public void check(List<String> trace) {
    for (String line : trace) {
      if (line.startsWith(APPLIES)) {
        applied.addAll(List.of(line.substring(APPLIES.length()).split(" ")));
      }
      Matcher acknowledges = ACKNOWLEDGES.matcher(line);
      if (acknowledges.matches()) {
        acknowledged(acknowledges.group(1));
      }
      Matcher reads = READS.matcher(line);
      if (reads.matches()) {
        readers.merge(
            reads.group(1),
            new Pending(1, new TreeSet<>(acknowledged)),
            (older, next) -> new Pending(older.count() + 1, older.mustSee()));
      }
      Matcher answers = ANSWERS.matcher(line);
      if (answers.matches()) {
        answered(answers.group(1), answers.group(2));
      }
    }
  }

  private void acknowledged(String command) {
    if (!applied.contains(command)) {
      throw new Violation(
          "AcknowledgedIsCommitted",
          "the client of "
              + command
              + " is told that it was applied, but no server has applied it");
    }
    acknowledged.add(command);
  }

  private void answered(String reader, String answer) {
    Pending pending = readers.remove(reader);
    if (pending == null) {
      return;
    }
    if (pending.count() > 1) {
      readers.put(reader, new Pending(pending.count() - 1, pending.mustSee()));
    }
    if (!answer.startsWith("[")) {
      return; // the read has failed
    }
    List<String> seen = List.of(answer.substring(1, answer.length() - 1).split(" "));
    for (String command : pending.mustSee()) {
      if (!seen.contains(command)) {
        throw new Violation(
            "NoStaleRead",
            "a read returns "
                + answer
                + ", although "
                + command
                + " was acknowledged before it began");
      }
    }
  }
}
