package io.raftlessons.course.steps;

import java.util.ArrayList;
import java.util.List;

/** Compares two texts line by line. This class also runs as JavaScript in a browser. */
public final class LineDiff {
  private static final int CONTEXT_LINES = 3;

  private LineDiff() {}

  /**
   * Returns the lines of both texts with as few changes as possible. Each line begins with "-" if
   * it is removed, with "+" if it is added, and else with a space.
   */
  public static List<String> of(String before, String after) {
    return of(lines(before), lines(after));
  }

  /** Does the same as {@link #of(String, String)} for two lists of lines. */
  public static List<String> of(List<String> old, List<String> now) {
    // The length of the longest common subsequence of the lines from i and from j on
    int[][] common = new int[old.size() + 1][now.size() + 1];
    for (int i = old.size() - 1; i >= 0; i--) {
      for (int j = now.size() - 1; j >= 0; j--) {
        common[i][j] =
            old.get(i).equals(now.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    List<String> diff = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (i < old.size() || j < now.size()) {
      if (i < old.size() && j < now.size() && old.get(i).equals(now.get(j))) {
        diff.add(" " + old.get(i++));
        j++;
      } else if (j == now.size() || (i < old.size() && common[i + 1][j] >= common[i][j + 1])) {
        diff.add("-" + old.get(i++));
      } else {
        diff.add("+" + now.get(j++));
      }
    }
    return diff;
  }

  /**
   * Returns the changed lines of {@link #of(String, String)} with their neighbours, and "..." for
   * each gap.
   */
  public static List<String> changes(String before, String after) {
    List<String> all = of(before, after);
    List<String> shown = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      List<String> near =
          all.subList(Math.max(0, i - CONTEXT_LINES), Math.min(all.size(), i + CONTEXT_LINES + 1));
      if (near.stream().anyMatch(line -> !line.startsWith(" "))) {
        shown.add(all.get(i));
      } else if (shown.isEmpty() || !shown.get(shown.size() - 1).equals("...")) {
        shown.add("...");
      }
    }
    return shown;
  }

  private static List<String> lines(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split("\r?\n"));
  }
}
