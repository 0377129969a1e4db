package io.raftlessons.emptypage.check;

import java.util.List;

/**
 * The partial credit of a failed stage. All numbers are percentages.
 *
 * @param work the share of the runs without faults in which the group has done the stage's work
 * @param walks the share of the random walks that have broken no rule
 * @param rules the average credit of the groups of rules
 * @param broken the names of the groups that have a broken rule
 * @param isSafe whether all walks were played, and none has broken a rule that protects safety
 */
public record Credit(int work, int walks, int rules, List<String> broken, boolean isSafe) {
  public static final Credit NONE = new Credit(0, 0, 0, List.of(), false);

  /** Returns the points in a stage that is worth {@code max} points. */
  int points(int max) {
    // A walk ends at its first broken rule, and says nothing about the other rules. The rules
    // therefore count only as far as the walks pass, or a frequent mistake would earn points by
    // hiding the others.
    int earned = (100 * work + 2 * walks * rules) / 3;
    int limit = isSafe ? 3 * max / 4 : max / 2;
    return (limit * earned + 5_000) / 10_000;
  }

  /** Returns the reasons for the points. */
  public String inWords() {
    return work
        + "% of the runs without faults pass, and "
        + walks
        + "% of those with faults. The broken rules are about "
        + String.join(", ", broken)
        + ".";
  }
}
