package io.raftlessons.emptypage.steps;

import io.raftlessons.course.Chapter;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.emptypage.check.Goal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;

/** The checks of one chapter's steps. A lesson registers them with {@link ServiceLoader}. */
public interface ChapterChecks {
  Chapter chapter();

  /** Returns the stage that judges the work of this chapter. */
  Goal goal();

  List<StepCheck> steps();

  default StepCheck step(int number, String title, StepCheck.Script... scripts) {
    return new StepCheck(new ChapterStep(chapter(), number, title), List.of(scripts));
  }

  /** Returns the checks of all steps that lead to a stage, in reading order. */
  static List<StepCheck> of(Goal goal) {
    List<StepCheck> checks = new ArrayList<>();
    for (ChapterChecks chapter : ServiceLoader.load(ChapterChecks.class)) {
      if (chapter.goal() == goal) {
        checks.addAll(chapter.steps());
      }
    }
    checks.sort(Comparator.comparing(check -> check.step().chapter()));
    return checks;
  }
}
