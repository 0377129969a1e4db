package io.raftlessons.course.grading;

import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Section;
import io.raftlessons.course.grading.Score.Line;
import io.raftlessons.course.testrun.Grade.State;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Determines what the student should do next. Usually the student should continue with the first
 * exercise that is not started or not correct.
 */
final class NextExercise {
  private final Score score;
  private final GradeDetails details;

  NextExercise(Score score, GradeDetails details) {
    this.score = score;
    this.details = details;
  }

  /** Returns the next task in one sentence, and suggests a command for it. */
  String inWords() {
    Optional<ExerciseId> next = lowestNotDone();
    if (next.isPresent()) {
      return String.format(
          "Next: exercise %s. Hint: ./lab hint %s",
          (next.get() + " " + score.title(next.get())).strip(), next.get());
    }
    if (!details.red().isEmpty()) {
      return "Next: the first red test above. Each single action is right, so check their order";
    }
    return score.complete()
        ? "Next: find bugs with your own tests. Run them with ./lab hunt"
        : "Next: run the tests that were not run";
  }

  private Optional<ExerciseId> lowestNotDone() {
    if (details.alone().isPresent() && !details.red().isEmpty()) {
      return details.atFault().or(details::alone);
    }
    TreeSet<ExerciseId> notDone = new TreeSet<>();
    details.open().forEach(id -> notDone.add(ExerciseId.of(id)));
    details.atFault().ifPresent(notDone::add);
    for (Line line : score.lines()) {
      State state = line.grade().state();
      if (state == State.NOT_STARTED) {
        notDone.add(ExerciseId.of(line.grade().why()));
      } else if (state == State.FAILED
          && line.test().section() == Section.RULES
          && details.atFault().isEmpty()) {
        notDone.add(ExerciseId.of(line.test().exercise()));
      }
    }
    return notDone.stream().filter(id -> id.isOf(score.lesson())).findFirst();
  }

  /** Returns a sentence that says whether the exercise that was graded alone is correct. */
  String verdict() {
    ExerciseId alone = details.alone().orElseThrow();
    if (!details.red().isEmpty()) {
      return alone + " is not right yet.";
    }
    return details.lines().stream()
        .map(Line::grade)
        .filter(grade -> grade.state() == State.NOT_STARTED)
        .findFirst()
        .map(grade -> alone + " needs " + grade.why() + ", which is not started.")
        .orElse(alone + " is right.");
  }
}
