package io.raftlessons.course.lab.launcher;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the name that a user has mistyped. This class also runs in a browser. */
public final class Spelling {
  /** A name is near if at most one of this many typed letters is wrong. */
  private static final int LETTERS_PER_MISTAKE = 4;

  private Spelling() {}

  /** Returns the most similar name, if it is near. Upper and lower case do not matter. */
  public static Optional<String> nearest(String typed, Collection<String> known) {
    int allowed = Math.max(1, typed.length() / LETTERS_PER_MISTAKE);
    return known.stream()
        .filter(name -> distance(typed, name) <= allowed)
        .min(
            Comparator.<String>comparingInt(name -> distance(typed, name))
                .thenComparingInt(name -> Math.abs(typed.compareToIgnoreCase(name))));
  }

  /** Counts the letters that must be inserted, deleted, replaced or swapped with a neighbour. */
  private static int distance(String one, String other) {
    char[] from = one.toLowerCase(Locale.ROOT).toCharArray();
    char[] to = other.toLowerCase(Locale.ROOT).toCharArray();
    // edits[i][j] is the distance between the first i letters and the first j letters.
    int[][] edits = new int[from.length + 1][to.length + 1];
    for (int j = 0; j <= to.length; j++) {
      edits[0][j] = j;
    }
    for (int i = 1; i <= from.length; i++) {
      edits[i][0] = i;
      for (int j = 1; j <= to.length; j++) {
        int replaced = edits[i - 1][j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
        edits[i][j] = Math.min(replaced, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
        if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1]) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[from.length][to.length];
  }
}
