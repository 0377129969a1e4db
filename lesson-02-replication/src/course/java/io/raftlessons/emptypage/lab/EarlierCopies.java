package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Verdict;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks for a bug in the student's files of the lessons before, from which it may be copied. */
record EarlierCopies(RaftLesson lesson, ProgressLine progress) {
  /** Prints a line for each earlier copy that breaks a rule of the same stage as a failure. */
  void report(Verdict failed) throws IOException, InterruptedException {
    Goal ofRule = NextStep.stageOfRule(failed);
    for (int number = ofRule.lesson(); number < lesson.number(); number++) {
      RaftLesson earlier = RaftLesson.numbered(number);
      try {
        if (RaftFiles.isWritten(earlier) && !RaftFiles.isInLesson1(earlier)) {
          failure(earlier, ofRule)
              .ifPresent(found -> progress.println(sentence(earlier, found, failed)));
        }
      } catch (CompilerErrors | UsageException cannotRun) {
        progress.println(
            String.format(
                Locale.ROOT,
                "Your copy in lesson %d could not be checked for this bug. Grade it to see why.",
                number));
      }
    }
    progress.clear();
  }

  /** Checks the stage of the rule, and then the copy's last stage, which tries the most. */
  private Optional<Verdict> failure(RaftLesson earlier, Goal ofRule)
      throws IOException, InterruptedException {
    LoadedSolution copy =
        new LoadedSolution(
            new RaftClass(earlier, RaftFiles.compile(earlier)),
            (goal, walks) -> progress.show("Checking your copy in lesson " + earlier.number()));
    Goal last = earlier.goals().stream().max(Goal::compareTo).orElseThrow();
    for (Goal goal : Stream.of(ofRule, last).distinct().toList()) {
      Verdict verdict = copy.check(goal, 0);
      if (!verdict.passed()) {
        return Optional.of(verdict).filter(found -> NextStep.stageOfRule(found) == ofRule);
      }
    }
    return Optional.empty();
  }

  private static String sentence(RaftLesson earlier, Verdict found, Verdict failed) {
    return String.format(
        Locale.ROOT,
        "Your copy in lesson %d %s: it fails stage %d. Correct it there as well.",
        earlier.number(),
        rule(found) == rule(failed) ? "has this bug too" : "breaks a related rule",
        found.goal().number());
  }

  /** Returns the broken rule. The rule for a majority has another wording from stage 4 on. */
  private static Rule rule(Verdict failed) {
    Rule rule = failed.story().orElseThrow().rule();
    return rule == Rule.LEADER_HAS_MAJORITY_OF_VOTERS ? Rule.LEADER_HAS_MAJORITY : rule;
  }
}
