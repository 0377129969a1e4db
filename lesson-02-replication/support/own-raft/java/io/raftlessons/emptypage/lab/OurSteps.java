package io.raftlessons.emptypage.lab;

import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.SolutionStates;
import io.raftlessons.course.steps.SolutionText;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.steps.ChapterChecks;
import io.raftlessons.emptypage.steps.StepCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds our solution for a step of a chapter that leads to a stage. */
public final class OurSteps {
  private OurSteps() {}

  public static List<ChapterStep> of(Goal goal) {
    return ChapterChecks.of(goal).stream().map(StepCheck::step).toList();
  }

  /** Returns the stage that judges the work of a step. */
  public static Goal goalOf(ChapterStep step) {
    return Stream.of(Goal.values()).filter(goal -> of(goal).contains(step)).findAny().orElseThrow();
  }

  public static List<String> hints(ChapterStep step) throws IOException {
    return states(step).hints(step);
  }

  /** Returns the files of our solution after a step, the main class first. */
  public static List<String> filesAfter(ChapterStep step) throws IOException {
    return states(step).after(step).files();
  }

  /** Returns our files after a step as the student's, by names such as {@code MyRaft.java}. */
  public static Map<String, String> studentFilesAfter(ChapterStep step) throws IOException {
    return states(step).studentFilesAfter(step, RaftLesson.of(goalOf(step)).packageName());
  }

  static SolutionStates states(ChapterStep step) throws IOException {
    RaftLesson part = RaftLesson.of(goalOf(step));
    int lesson = step.chapter().lesson();
    List<ChapterStep> steps =
        part.goals().stream()
            .flatMap(goal -> of(goal).stream())
            .filter(each -> each.chapter().lesson() == lesson)
            .toList();
    List<Path> start = part.hasRaft() && lesson > 1 ? Variant.solutionFiles(lesson - 1) : List.of();
    return new SolutionStates(
        Variant.ROOT,
        SolutionText.read(start),
        SolutionText.read(Variant.solutionFiles(part, lesson)),
        steps);
  }
}
