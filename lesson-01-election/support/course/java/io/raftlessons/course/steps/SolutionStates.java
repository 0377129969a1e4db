package io.raftlessons.course.steps;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Derives our solution after each step from the finished solution, by undoing the later steps.
 *
 * @param repository the directory that contains the lessons
 * @param start our solution of the lesson before; an empty text for a new class
 * @param steps all steps from {@code start} to {@code finished}
 */
public record SolutionStates(
    Path repository, SolutionText start, SolutionText finished, List<ChapterStep> steps) {

  public SolutionText after(ChapterStep step) throws IOException {
    SolutionText solution = finished;
    for (int later = steps.size() - 1; later > steps.indexOf(step); later--) {
      solution = StepFile.read(repository, steps.get(later)).undo(solution, start);
    }
    return solution;
  }

  /** Returns the three hints of a step. The last one has our lines for this step alone. */
  public List<String> hints(ChapterStep step) throws IOException {
    int position = steps.indexOf(step);
    SolutionText before = position == 0 ? start : after(steps.get(position - 1));
    List<String> changes = LineDiff.changes(asStudents(before), asStudents(after(step)));
    List<String> hints = new ArrayList<>(StepFile.read(repository, step).hints());
    hints.add(
        "Our solution adds the lines with + in this step, and removes those with -.\n"
            + String.join("\n", changes));
    return hints;
  }

  /** Renames the classes, and leaves out their packages and comments, which belong to no step. */
  private static String asStudents(SolutionText solution) {
    return String.join("\n", solution.files())
        .replaceAll("(?m)^package .*\n+", "")
        .replaceAll("(?ms)^/\\*\\*.*?\\*/\n", "")
        .replaceAll("\\bPlain(?=[A-Z])", "My");
  }
}
