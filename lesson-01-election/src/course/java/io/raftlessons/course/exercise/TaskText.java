package io.raftlessons.course.exercise;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Formats the task of an exercise for the console. */
public final class TaskText {
  private TaskText() {}

  /** Returns the methods to write, each with its contract and its given members. */
  public static List<String> of(Assignment exercise) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add("Exercise %s: %s. %s".formatted(exercise.id(), exercise.title(), exercise.summary()));
    lines.add("");
    for (ExerciseMethod method : exercise.methods()) {
      lines.addAll(method.plainContract());
      lines.add("");
      List<String> members = new TypedMembers(method).declarations();
      if (!members.isEmpty()) {
        lines.add("  Given for " + method.name() + ":");
        members.forEach(member -> lines.add("    " + member));
        lines.add("");
      }
    }
    return lines;
  }
}
