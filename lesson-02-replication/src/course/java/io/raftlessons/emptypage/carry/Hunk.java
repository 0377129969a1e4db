package io.raftlessons.emptypage.carry;

import io.raftlessons.course.steps.LineDiff;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Adjacent lines that an edit replaces. Unlike in {@code git merge-file}, two hunks conflict only
 * if they overlap. The copies of {@code PlainRaft} often differ in the line next to an edit.
 *
 * @param start index of the first replaced line, from 0
 * @param end index of the line after the last replaced one; equal to {@code start} for an insertion
 * @param lines the new lines
 */
record Hunk(int start, int end, List<String> lines) {
  /** Returns the hunks that turn one text into another, from top to bottom. */
  static List<Hunk> between(String before, String after) {
    List<Hunk> hunks = new ArrayList<>();
    List<String> diff = new ArrayList<>(LineDiff.of(before, after));
    diff.add(" "); // An unchanged line ends the last hunk.
    List<String> added = new ArrayList<>();
    int start = 0;
    int end = 0;
    for (String line : diff) {
      if (line.startsWith("+")) {
        added.add(line.substring(1));
      } else if (line.startsWith("-")) {
        end++;
      } else {
        if (end > start || !added.isEmpty()) {
          hunks.add(new Hunk(start, end, List.copyOf(added)));
        }
        added.clear();
        start = ++end;
      }
    }
    return hunks;
  }

  /** Applies hunks that do not overlap, in any order. */
  static String apply(List<Hunk> hunks, String text) {
    List<String> result = new ArrayList<>(text.lines().toList());
    Comparator<Hunk> topDown = Comparator.comparingInt(Hunk::start).thenComparingInt(Hunk::end);
    for (Hunk hunk : hunks.stream().sorted(topDown.reversed()).toList()) {
      result.subList(hunk.start, hunk.end).clear();
      result.addAll(hunk.start, hunk.lines);
    }
    return String.join("\n", result) + "\n";
  }

  /** Returns whether both hunks change the same line, or insert at the same place. */
  boolean overlaps(Hunk other) {
    return (start < other.end && other.start < end) || (start == other.start && end == other.end);
  }

  /**
   * Returns this hunk with the line numbers that it has once {@code others} are applied. If another
   * hunk overlaps this hunk, the returned range grows to include the new lines of the other hunk.
   */
  Hunk after(List<Hunk> others) {
    int from = start;
    int to = end;
    int shift = 0;
    int growth = 0;
    for (Hunk other : others) {
      int added = other.lines.size() - (other.end - other.start);
      if (overlaps(other)) {
        from = Math.min(from, other.start);
        to = Math.max(to, other.end);
        growth += added;
      } else if (other.end <= start) {
        shift += added;
      }
    }
    return new Hunk(from + shift, to + shift + growth, lines);
  }
}
