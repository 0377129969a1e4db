package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.SolutionStates;
import io.raftlessons.course.steps.SolutionText;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.steps.ChapterChecks;
import io.raftlessons.emptypage.steps.StepCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds our solution for a step of a chapter. */
public final class OurSteps {
  private OurSteps() {}

  public static List<ChapterStep> of(Goal goal) {
    return ChapterChecks.of(goal).stream().map(StepCheck::step).toList();
  }

  /** Returns the steps that a student writes in the classes of a lesson, in reading order. */
  static List<ChapterStep> of(RaftLesson part) {
    return part.goals().stream()
        .filter(goal -> RaftLesson.of(goal) == part)
        .flatMap(goal -> of(goal).stream())
        .toList();
  }

  /** Returns the check of a step that a stage judges. */
  static StepCheck checkOf(ChapterStep step) {
    Goal goal = goalOf(step);
    return ChapterChecks.of(goal).get(of(goal).indexOf(step));
  }

  /** Returns the steps of all chapters whose checks are on the class path, in reading order. */
  static List<ChapterStep> all() {
    return Stream.concat(
            Stream.of(Goal.values()).flatMap(goal -> of(goal).stream()),
            Stream.of(OwnClass.values()).flatMap(own -> own.steps().stream()))
        .sorted(Comparator.comparing(ChapterStep::chapter))
        .toList();
  }

  /**
   * Returns the step with a label such as "4.2".
   *
   * @param command the command that has received the label
   * @throws UsageException if there is no such step
   */
  static ChapterStep labelled(String label, String command) {
    List<String> labels = all().stream().map(ChapterStep::label).toList();
    if (!labels.contains(label)) {
      throw new UsageException(
          "there is no step '%s'. Name a chapter and its step, as in %s 4.2. The steps include %s"
              .formatted(label, command, String.join(" ", labels)));
    }
    return all().get(labels.indexOf(label));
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

  /** Returns the student's files after each step of some chapters, in reading order. */
  static Map<ChapterStep, List<String>> codeAfterSteps(List<RaftLesson> parts) throws IOException {
    Map<ChapterStep, List<String>> code = new LinkedHashMap<>();
    for (Goal goal : Goal.values()) {
      if (parts.contains(RaftLesson.of(goal))) {
        for (ChapterStep step : of(goal)) {
          code.put(step, List.copyOf(studentFilesAfter(step).values()));
        }
      }
    }
    return code;
  }

  static SolutionStates states(ChapterStep step) throws IOException {
    Optional<OwnClass> own = OwnClass.of(step.chapter());
    if (own.isPresent()) {
      return own.get().solutionStates();
    }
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
