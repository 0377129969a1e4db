package io.raftlessons.emptypage.why;

import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Our solutions with a mark on each line that needs an explanation. The file {@code
 * emptypage/why/step2.txt} among the test resources of lesson 2 describes the format of the marks.
 *
 * @param steps the steps in the order of the lessons
 */
public record Walkthrough(List<Step> steps) {
  private static final int LESSONS = 5;

  /**
   * Reads the solutions, the variants and the marks from the repository that contains the working
   * directory.
   *
   * @throws IllegalStateException if a mark names code that its solution does not have
   */
  public static Walkthrough read() throws IOException {
    return readUpTo(LESSONS);
  }

  /** Reads only a step and the steps before it, whose marks it inherits. */
  static Walkthrough readUpTo(int last) throws IOException {
    List<Step> steps = new ArrayList<>();
    for (int number = 1; number <= last; number++) {
      List<SolutionFile> files = new ArrayList<>();
      List<Mark> marks = new ArrayList<>();
      for (RaftLesson part : Variant.lessonOf(number).parts()) {
        StepReader reader =
            new StepReader(number, part, part.hasRaft() ? List.copyOf(steps) : List.of());
        Step chapter = reader.read();
        files.addAll(chapter.files());
        marks.addAll(chapter.marks());
      }
      steps.add(new Step(number, List.copyOf(files), List.copyOf(marks)));
    }
    return new Walkthrough(List.copyOf(steps));
  }

  /** Returns the step of the lesson with a number. */
  public Step step(int number) {
    return steps.stream().filter(step -> step.number() == number).findAny().orElseThrow();
  }

  /** Returns the marks of all steps without the inherited ones. */
  public List<Mark> ownMarks() {
    return steps.stream()
        .flatMap(step -> step.marks().stream().filter(mark -> mark.step() == step.number()))
        .toList();
  }
}
