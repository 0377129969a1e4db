package io.raftlessons.course.play;

import io.raftlessons.course.trace.Resources;
import io.raftlessons.sim.Violation;

/**
 * A rule that a step has broken. The file {@code broken-rules.txt} has a line for each rule that is
 * checked during a play: its name, where the paper states it, and the rule itself.
 *
 * @param name the name that trace pages and test reports use, such as {@code ElectionSafety}
 * @param source the place in the paper; empty if the file does not have the rule
 * @param sentence the rule; empty if the file does not have it
 * @param seen what happened
 */
public record BrokenRule(String name, String source, String sentence, String seen) {
  public static BrokenRule of(Violation violation) {
    String name = violation.rule();
    String seen = String.valueOf(violation.getMessage()).substring(name.length() + 2);
    for (String line : Resources.text(BrokenRule.class, "broken-rules.txt").lines().toList()) {
      String[] parts = line.split(" *\\| *", 3);
      if (parts[0].equals(name)) {
        return new BrokenRule(name, parts[1], parts[2], seen);
      }
    }
    return new BrokenRule(name, "", "", seen);
  }
}
