package io.raftlessons.emptypage.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A story with two marked moments: the mistake, where a rule first breaks, and the harm.
 *
 * @param story the moves. Its rule and its last move are those of the harm
 * @param mistakeMove the number of the mistake's move, from 1; 0 if the harm is the first sign
 * @param mistakeRule the rule that breaks first
 * @param mistakeSeen what happened when that rule broke
 * @param summary three to five sentences that tell the story
 * @param lastState one line for each server after the harm
 * @param lostIndex the index of the applied entry that is lost or differs; 0 for other harms
 * @param recording the moves as {@link HarmSearch#replay} reads them
 */
public record HarmStory(
    Story story,
    int mistakeMove,
    Rule mistakeRule,
    String mistakeSeen,
    List<String> summary,
    List<String> lastState,
    int lostIndex,
    String recording) {
  /** The number of leaders that the summary names. */
  private static final int MAX_LEADERS = 4;

  /** Returns what a broken rule means to a user of Raft; empty if a user would not notice it. */
  public static Optional<String> consequence(Rule rule) {
    return Optional.ofNullable(
        switch (rule) {
          case ELECTION_SAFETY -> "The group has two leaders at once";
          case LEADER_COMPLETENESS -> "An applied entry is lost";
          case STATE_MACHINE_SAFETY -> "The state machines disagree";
          case APPLY_IN_ORDER -> "A state machine gets an entry out of order";
          case NO_ROLLBACK -> "A state machine loses applied entries";
          case LINEARIZABLE -> "A server sends a wrong answer";
          case NO_EXCEPTION -> "A server crashes";
          case CALLS_RETURN -> "A server hangs";
          case LEADER_IS_ELECTED, CANDIDATE_ASKS_ITS_VOTERS ->
              "A majority can communicate, but has no stable leader";
          case COMMANDS_ARE_APPLIED -> "A majority can communicate, but replication stalls";
          case CHANGES_FINISH -> "A majority can communicate, but a change of the voters stalls";
          case REQUESTS_ARE_ANSWERED -> "A majority can communicate, but a client gets no answer";
          case NO_FLOOD -> "The servers flood the network";
          case LOG_IS_SHORT -> "A saved log does not shrink";
          case REMOVED_LEADER_LEAVES -> "The remaining voters never take over";
          default -> null;
        });
  }

  /** Tells the moves of a group that has ended in a harm. */
  static HarmStory of(Group harmed) {
    BrokenRule harm = harmed.broken().orElseThrow();
    HarmRules facts = Objects.requireNonNull(harmed.referee.harmRules);
    Group mistaken = untilMistake(harmed);
    BrokenRule mistake = mistaken.broken().orElse(harm);
    int played = mistaken.moves.size();
    boolean isHarm = mistake.rule() == harm.rule() && played == harmed.moves.size();
    int move = isHarm || played == 0 ? 0 : Story.numbers(harmed.moves).get(played - 1);
    String seen = String.valueOf(mistake.getMessage());

    List<String> summary = new ArrayList<>();
    summary.add(leaders(facts.leaders));
    if (harmed.referee.goal.hasCommands()) {
      summary.add(applied(facts));
    }
    summary.add(
        isHarm
            ? "The checker sees no broken rule before the harm."
            : "The mistake shows "
                + (move == 0 ? "at the start" : "in move " + move)
                + ": "
                + asClause(seen));
    summary.add(
        (facts.hasSuccessiveLeaders
                ? "A term has two leaders"
                : consequence(harm.rule()).orElseThrow())
            + ": "
            + asClause(String.valueOf(harm.getMessage())));
    return new HarmStory(
        marked(Story.of(harmed), move, seen),
        move,
        mistake.rule(),
        seen,
        summary,
        lastState(harmed.referee, facts),
        facts.harmedIndex,
        Recording.of(harmed));
  }

  /** Plays the moves under all rules. A rule about speed can explain only a stall. */
  private static Group untilMistake(Group harmed) {
    Goal goal = harmed.referee.goal;
    Group mistaken = judged(harmed, goal, false);
    if (goal == Goal.REPLICATION && mistaken.moves.size() == harmed.moves.size()) {
      // Stage 3 reads the disks, so it sees a mistake earlier if the solution saves its state.
      Group withDisks = judged(harmed, Goal.CRASHES, false);
      mistaken = withDisks.breaks(Rule.SAVE_BEFORE_ANSWER) ? mistaken : withDisks;
    }
    return mistaken.isStalled() ? judged(harmed, goal, true) : mistaken;
  }

  private static Group judged(Group harmed, Goal goal, boolean stopsAtSlowness) {
    Referee referee = harmed.referee;
    return new Group(referee.implementation, goal, referee.size(), true, null)
        .run(group -> harmed.moves.forEach(group::play), stopsAtSlowness);
  }

  /** Joins the first two sentences of a message into one that can follow a colon. */
  private static String asClause(String message) {
    String[] sentences = message.split("\\. ", -1);
    String clause =
        lowered(sentences[0]) + (sentences.length > 1 ? "; " + lowered(sentences[1]) : "");
    return clause.replace("; but ", ", but ") + (clause.endsWith(".") ? "" : ".");
  }

  private static String lowered(String text) {
    return text.isEmpty() ? text : Character.toLowerCase(text.charAt(0)) + text.substring(1);
  }

  private static String leaders(List<HarmRules.Actor> leaders) {
    if (leaders.isEmpty()) {
      return "No server reports that it leads.";
    }
    int skipped = Math.max(0, leaders.size() - MAX_LEADERS);
    List<String> clauses = new ArrayList<>();
    for (HarmRules.Actor leader : leaders.subList(skipped, leaders.size())) {
      clauses.add(Words.server(leader.server()) + " leads term " + leader.term());
    }
    return (skipped == 0 ? "" : "After other elections, ") + String.join(", then ", clauses) + ".";
  }

  private static String applied(HarmRules facts) {
    if (facts.harmedIndex > 0) {
      int index = facts.harmedIndex;
      return facts.applier(index)
          + " applies the entry "
          + facts.entry(index)
          + ", so that entry must never change.";
    }
    int last = facts.appliers.size();
    return last == 0
        ? "No entry is applied before the harm."
        : facts.applier(last) + " applies the log up to the entry " + facts.entry(last) + ".";
  }

  private static List<String> lastState(Referee referee, HarmRules facts) {
    List<String> lines = new ArrayList<>();
    for (int server = 0; server < referee.size(); server++) {
      lines.add(
          Words.server(server)
              + role(referee.server(server), facts.ledTerm(server))
              + (referee.goal.hasCommands()
                  ? "; saved log: " + Words.log(referee.disk(server))
                  : ""));
    }
    return lines;
  }

  /** Describes a role. A call that the harm has interrupted may have changed the role already. */
  private static String role(WatchedServer server, int ledTerm) {
    if (server.isInCall) {
      return " is in the middle of a call"
          + (ledTerm < 0 ? "" : ", which it began as the leader of term " + ledTerm);
    }
    return ledTerm < 0 ? " does not lead" : " leads term " + ledTerm;
  }

  /** Returns a story whose script goes past the mistake, and has a comment at the mistake. */
  private static Story marked(Story story, int move, String mistake) {
    List<String> script = new ArrayList<>();
    for (String line : story.script()) {
      script.add(line);
      if (script.size() == 1) {
        script.add("until-harm");
      } else if (line.equals("# Move " + move)) {
        script.add("# The mistake: " + mistake);
      }
    }
    return new Story(
        story.rule(),
        story.seen(),
        story.cause(),
        story.servers(),
        story.voters(),
        story.legend(),
        story.moves(),
        story.lastMessages(),
        script);
  }

  /** Returns the summary, the moves with their two marks, and the last state. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(summary);
    lines.add("");
    lines.addAll(
        story.moveLines(
            mistakeMove,
            List.of(
                "  ==> The mistake: " + mistakeSeen,
                "      Broken rule: " + mistakeRule.sentence())));
    lines.add("  ==> The harm: " + story.seen());
    lines.add("      Broken rule: " + story.rule().sentence());
    lines.add("At the end:");
    lastState.forEach(server -> lines.add("  " + server));
    return lines;
  }
}
