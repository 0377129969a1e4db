package io.raftlessons.emptypage.lab;

import io.raftlessons.course.steps.LineDiff;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.cost.Cost;
import io.raftlessons.emptypage.cost.CostTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Returns the lines of {@code ./lab raft costs} and {@code ./lab raft tuned} in a lesson. */
record Tuning(RaftLesson lesson) {
  /** Returns the table of costs for the last of some stages up to which a solution passes. */
  List<String> table(Grading.Solution solution, List<Goal> goals) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    List<Goal> passed = new ArrayList<>();
    for (Goal goal : goals.stream().sorted().toList()) {
      if (!solution.check(goal).passed()) {
        lines.add(
            "Stage "
                + goal.number()
                + " does not pass yet, so it has no costs. ./lab raft says why.");
        break;
      }
      passed.add(goal);
    }
    if (!passed.isEmpty()) {
      lines.addAll(new CostTable(solution.measure(Collections.max(passed))).lines());
    }
    return lines;
  }

  /** Returns the hint and the production class of each row of the table of costs. */
  List<String> hints() {
    List<String> lines = new ArrayList<>();
    for (Cost cost : Cost.upTo(Collections.max(lesson.goals()))) {
      lines.addAll(List.of(cost.title(), "  " + cost.hint(), "  ../" + cost.path(), ""));
    }
    lines.add(
        "./lab tuned shows our changes. ../docs/learn/plain-raft.md describes the workloads.");
    return lines;
  }

  /** Compares TunedRaft with PlainRaft. Lessons 3 and 4 share the TunedRaft of lesson 5. */
  List<String> diff() throws IOException {
    RaftLesson home = lesson == RaftLesson.FIGURE_2 ? lesson : RaftLesson.STORE;
    List<String> lines = new ArrayList<>();
    lines.add("--- PlainRaft.java of lesson " + home.number());
    lines.add("+++ TunedRaft.java of lesson " + home.number());
    lines.addAll(
        LineDiff.changes(
            LessonStep.source(LessonStep.ours(home, LessonStep.PLAIN_RAFT)),
            LessonStep.source(LessonStep.ours(home, "TunedRaft.java"))));
    return lines;
  }
}
