package io.raftlessons.emptypage.steps;

import java.util.ArrayList;
import java.util.List;

/** The lines that tell what a script has done, and what the student's class has received. */
final class Moves {
  private final List<String> lines = new ArrayList<>();

  /** The position of the last move in {@link #lines}, or -1. The lines after it are its details. */
  private int last = -1;

  /** The kinds of the details that the last move has. */
  private final List<String> detailKinds = new ArrayList<>();

  /** Whether the current moves are parts of a move that already has its line. */
  private boolean isInMove;

  void add(String line) {
    if (!isInMove) {
      last = lines.size();
      lines.add(line);
      detailKinds.clear();
    }
  }

  /** Adds one line for several moves, and makes them. */
  void add(String line, Runnable parts) {
    add(line);
    boolean wasInMove = isInMove;
    isInMove = true;
    parts.run();
    isInMove = wasInMove;
  }

  /** Adds a sentence to the line of the last move, unless that line has the sentence already. */
  void extend(String sentence) {
    String line = lines.get(last);
    if (!line.contains(sentence)) {
      lines.set(last, line + (line.endsWith(".") ? " " : ". ") + sentence);
    }
  }

  /** Adds a line below the last move. Only the first line of each kind is kept. */
  void addDetail(String kind, String line) {
    if (!detailKinds.contains(kind)) {
      detailKinds.add(kind);
      lines.add("  " + line);
    }
  }

  /** Names the input at which the student's class has failed, unless the last move does so. */
  void stopAt(String input) {
    if (!lines.get(last).startsWith(input)) {
      extend("The check stops when " + input + (input.endsWith(".") ? "" : "."));
    }
  }

  List<String> lines() {
    return List.copyOf(lines);
  }
}
