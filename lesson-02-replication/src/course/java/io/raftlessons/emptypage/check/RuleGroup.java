package io.raftlessons.emptypage.check;

/** Rules about one subject. Each group earns a part of the {@link Credit} of a failed stage. */
enum RuleGroup {
  EXCEPTIONS(Goal.ELECTION),
  PROGRESS(Goal.ELECTION),
  TERMS(Goal.ELECTION),
  VOTES(Goal.ELECTION),
  LOGS(Goal.REPLICATION),
  COMMITS(Goal.REPLICATION),
  SAVING(Goal.CRASHES),
  MEMBERSHIP(Goal.MEMBERS),
  SNAPSHOTS(Goal.SNAPSHOTS),
  ANSWERS(Goal.STORE),
  OUTCOMES(Goal.INGRESS),
  RESTORES(Goal.ARCHIVE);

  /** The first stage that applies these rules. */
  private final Goal stage;

  RuleGroup(Goal stage) {
    this.stage = stage;
  }

  static RuleGroup of(Rule rule) {
    return switch (rule) {
      case NO_EXCEPTION, CALLS_RETURN, HAS_INTERFACE -> EXCEPTIONS;
      case OLD_TERM_IS_REFUSED, HIGHER_TERM, TERM_NEVER_FALLS -> TERMS;
      case SUCCESS_NEEDS_MATCH, LOG_MATCHING, APPENDED_ONCE, LEADER_COMPLETENESS, CONFIRMED_STAYS ->
          LOGS;
      case APPLY_IN_ORDER,
          COMMIT_NEEDS_MAJORITY,
          COMMIT_NEEDS_OWN_TERM,
          STATE_MACHINE_SAFETY,
          APPLIED_IS_SAFE ->
          COMMITS;
      case SAVE_BEFORE_ANSWER, VOTE_IS_KEPT -> SAVING;
      case CHANGE_AS_ASKED, CHANGE_WAITS, VOTERS_ARE_IN_THE_LOG, CAMPAIGN_IS_COMPLETE -> MEMBERSHIP;
      case EXACT_SNAPSHOT, NO_ROLLBACK, LOG_IS_SHORT -> SNAPSHOTS;
      case LINEARIZABLE, ANSWER_NEEDS_MAJORITY, READ_IS_CURRENT -> ANSWERS;
      case ONE_OUTCOME, AT_MOST_ONCE, DONE_IS_TRUE, NOT_DONE_IS_TRUE -> OUTCOMES;
      case RESTORE_IS_UNDAMAGED, CONFIRMED_IS_RESTORED, ROT_IS_SURVIVED -> RESTORES;
      default -> rule.kind() == Rule.Kind.SAFETY ? VOTES : PROGRESS;
    };
  }

  /**
   * Returns the groups of rules that a walk has tested, as bits. The walk must also contain the
   * work of its own stage, or the solution of an earlier stage would earn points in all later ones.
   */
  static int exercisedBy(Group walk) {
    int bits = 0;
    if (hasWorkOf(walk.referee.goal, walk)) {
      for (RuleGroup rules : values()) {
        bits |= rules.appliesIn(walk.referee.goal) && rules.isExercisedBy(walk) ? rules.bit() : 0;
      }
    }
    return bits;
  }

  boolean appliesIn(Goal goal) {
    return stage.compareTo(goal) <= 0;
  }

  int bit() {
    return 1 << ordinal();
  }

  private boolean isExercisedBy(Group walk) {
    return hasWorkOf(stage, walk)
        && switch (this) {
          case PROGRESS -> walk.hasPassedTime;
          case TERMS, VOTES, LOGS, COMMITS -> walk.referee.leaders > 1;
          default -> true;
        };
  }

  private static boolean hasWorkOf(Goal goal, Group walk) {
    Referee referee = walk.referee;
    return switch (goal) {
      case ELECTION -> referee.leaders > 0;
      case REPLICATION -> !referee.committed.isEmpty();
      case CRASHES -> !referee.committed.isEmpty() && walk.hasRestarted;
      case MEMBERS -> referee.appliedVoters() != referee.firstVoters;
      case SNAPSHOTS -> referee.disk(0).snapshot().index() > 0;
      case STORE ->
          !referee.committed.isEmpty()
              && referee.clients().someIds().stream()
                  .anyMatch(client -> referee.clients().requests(client).size() > 1);
      case INGRESS, ARCHIVE -> false; // no walk of Raft reaches these stages
    };
  }
}
