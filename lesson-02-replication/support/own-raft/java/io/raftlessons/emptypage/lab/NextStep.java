package io.raftlessons.emptypage.lab;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Verdict;
import java.util.ArrayList;
import java.util.List;

/** Tells the student what to do after a grading. This class also runs in a browser. */
public final class NextStep {
  private NextStep() {}

  /** Returns the lines that follow the score. */
  public static List<String> after(RaftLesson lesson, List<Verdict> verdicts) {
    List<String> lines = new ArrayList<>();
    Grading.told(verdicts).ifPresent(verdict -> lines.addAll(hints(verdict, verdicts)));
    if (verdicts.stream().allMatch(Verdict::passed)) {
      lines.add(afterSuccess(lesson, verdicts));
    }
    return lines;
  }

  private static List<String> hints(Verdict told, List<Verdict> verdicts) {
    Goal stage = told.goal();
    Goal ofRule = stageOfRule(told);
    // If the stage of the rule has passed, only the features of the later stage break the rule.
    boolean hasPassed =
        verdicts.stream().anyMatch(each -> each.goal() == ofRule && each.story().isEmpty());
    if (ofRule == stage || hasPassed) {
      return List.of("For a hint: ./lab hint raft " + stage.number());
    }
    return List.of(
        "The broken rule belongs to stage %d. For a hint: ./lab hint raft %d"
            .formatted(ofRule.number(), ofRule.number()),
        "If ./lab raft %d passes, the mistake is in your code for a later stage: ./lab hint raft %d"
            .formatted(ofRule.number(), stage.number()));
  }

  private static String afterSuccess(RaftLesson lesson, List<Verdict> verdicts) {
    if (!lesson.hasRaft()) {
      return "./lab raft diff %d shows our solution. Next: chapter %s."
          .formatted(lesson.goals().get(0).number(), lesson == RaftLesson.INGRESS ? "5.8" : "5.9");
    }
    if (verdicts.size() == lesson.goals().size()) {
      return "All stages have passed. "
          + (lesson == RaftLesson.FIGURE_2 ? "" : "./lab raft diff shows our solution. ")
          + "./lab raft run starts your cluster."
          + (lesson.hasStore()
              ? ""
              : " Your Raft continues in chapter " + (lesson.number() + 1) + ".9.");
    }
    Goal passed = verdicts.get(verdicts.size() - 1).goal();
    if (lesson == RaftLesson.FIGURE_2 && passed == Goal.ELECTION) {
      return "Next: stage 2 in chapter 4, with ./lab raft 2. But first let ./lab raft run start your servers.";
    }
    return lesson.goals().stream()
        .filter(goal -> goal.number() == passed.number() + 1)
        .findFirst()
        .map(
            next ->
                "Next: stage %d, %s. ./lab raft %d grades it."
                    .formatted(next.number(), next.title(), next.number()))
        .orElse("Next: ./lab raft grades all stages together.");
  }

  /** Returns the stage that introduces the rule which a verdict reports as broken. */
  static Goal stageOfRule(Verdict failed) {
    Goal stage = failed.goal();
    Rule rule = failed.story().orElseThrow().rule();
    Goal first =
        switch (rule) {
          case ELECTION_TIMEOUT,
              TIMER_RESTARTS,
              TIMEOUT_IS_RANDOM,
              HEARTBEATS_IN_TIME,
              OLD_TERM_IS_REFUSED,
              ONE_VOTE_PER_TERM,
              LEADER_HAS_MAJORITY,
              LEADER_HAS_MAJORITY_OF_VOTERS,
              HIGHER_TERM,
              LEADER_IS_ELECTED,
              TERM_NEVER_FALLS,
              REPLY_HAS_CURRENT_TERM,
              NO_FLOOD,
              FEW_MESSAGES ->
              Goal.ELECTION;
          case TIMER_KEEPS_RUNNING,
              COMMANDS_ARE_APPLIED,
              SUCCESS_NEEDS_MATCH,
              APPLY_IN_ORDER,
              COMMIT_NEEDS_MAJORITY,
              COMMIT_NEEDS_OWN_TERM,
              STATE_MACHINE_SAFETY,
              LEADER_COMPLETENESS,
              HONEST_CANDIDATE,
              VOTE_ONLY_UP_TO_DATE,
              LOG_MATCHING,
              APPLIED_IS_SAFE ->
              Goal.REPLICATION;
          case SAVE_BEFORE_ANSWER, SAVES_ONLY_ENTRIES, VOTE_IS_KEPT -> Goal.CRASHES;
          case CHANGE_AS_ASKED,
              CHANGE_WAITS,
              VOTERS_ARE_IN_THE_LOG,
              CANDIDATE_ASKS_ITS_VOTERS,
              CAMPAIGN_IS_COMPLETE,
              CHANGES_FINISH,
              REMOVED_LEADER_LEAVES ->
              Goal.MEMBERS;
          case EXACT_SNAPSHOT, NO_ROLLBACK, CONFIRMED_STAYS, LOG_IS_SHORT -> Goal.SNAPSHOTS;
          // The code of any stage can throw or loop, and no stage follows that of the store.
          default -> stage;
        };
    return first.number() < stage.number() ? first : stage;
  }
}
