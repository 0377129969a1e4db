package io.raftlessons.emptypage.lab;

import static io.raftlessons.emptypage.lab.VariantsContract.GRADINGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.emptypage.ElectionOnlyRaft;
import io.raftlessons.emptypage.InboxRaft;
import io.raftlessons.emptypage.WholeLogRaft;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the checker passes every right design, and tells a short story for every bug. */
@Tag("slow")
@Tag("variants")
class VariantsTest {
  private static Map<String, byte[]> classes = Map.of();

  @BeforeAll
  static void compileAllAtOnce() throws IOException {
    Map<String, String> sources = new TreeMap<>();
    for (Variant variant : Variant.all()) {
      sources.put(variant.name() + ".java", variant.source());
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      classes = compiler.compile(sources, IllegalStateException::new);
    }
  }

  static Stream<Variant> right() throws IOException {
    return Variant.all().stream().filter(variant -> variant.failedStage() == 0);
  }

  static Stream<Variant> wrong() throws IOException {
    return Variant.all().stream().filter(variant -> variant.failedStage() > 0);
  }

  static Stream<Variant> sampleOfRight() throws IOException {
    return VariantSample.of(right());
  }

  static Stream<Variant> sampleOfWrong() throws IOException {
    return VariantSample.ofWrong(wrong());
  }

  private static Implementation implementation(Variant variant) {
    return new RaftClass("io.raftlessons.emptypage." + variant.name(), classes).implementation();
  }

  private static void assertPasses(Implementation implementation, Goal goal) {
    Verdict verdict = Checker.check(implementation, goal);
    assertThat(verdict.story().map(story -> String.join("\n", story.lines())))
        .as(goal.title())
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource("sampleOfRight")
  void rightVariantPassesAllStages(Variant variant) {
    Implementation implementation = implementation(variant);
    Goal.named("").forEach(goal -> VariantsContract.assertPasses(implementation, goal, GRADINGS));
  }

  @ParameterizedTest
  @EnumSource(names = {"ELECTION", "REPLICATION", "CRASHES"})
  void rightDesignsThatShareNoCodeWithOursPass(Goal goal) {
    VariantsContract.assertPasses(Implementation.of(InboxRaft::new), goal, GRADINGS);
    VariantsContract.assertPasses(Implementation.of(WholeLogRaft::new), goal, GRADINGS);
  }

  @Test
  void slowDesignThatDoesNotSaveYetPassesStage2() throws IOException {
    List<Variant.Edit> edits =
        new ArrayList<>(
            right().filter(one -> one.name().equals("slowest")).findAny().orElseThrow().edits());
    edits.add(new Variant.Edit("outside.save(new Saved(currentTerm, votedFor, log));", ""));
    Variant unsaved = new Variant(RaftLesson.FIGURE_2, "unsaved", 0, false, edits);

    assertPasses(unsaved.load(Variant.compile(List.of(unsaved))), Goal.REPLICATION);
  }

  @Test
  void candidateThatAsksItselfByMessageMayWinWithoutItsOwnVote() throws IOException {
    List<Variant.Edit> edits =
        List.of(
            new Variant.Edit("votedFor = me;", "votedFor = NOBODY;"),
            new Variant.Edit(
                "votes.add(me);",
                "outside.send(me, new RequestVote(currentTerm, log.size(), termAt(log.size())));"),
            new Variant.Edit("&& free && upToDate;", "&& free && upToDate && !isLeader();"));
    Variant asking = new Variant(RaftLesson.FIGURE_2, "asking", 0, false, edits);
    Implementation implementation = asking.load(Variant.compile(List.of(asking)));

    Goal.named("").forEach(goal -> VariantsContract.assertPasses(implementation, goal, GRADINGS));
  }

  /** In one of these walks, the winner saves a no-op, but is never seen as the leader. */
  @Test
  void serverThatWinsAndStepsDownWithinOneCallMayConfirmItsOwnEntry() {
    assertThat(Checker.check(Implementation.of(InboxRaft::new), Goal.REPLICATION, 28_600).story())
        .isEmpty();
  }

  @Test
  void productionDesignSurvivesAHintBeyondItsLog() throws IOException {
    Variant design = right().filter(one -> one.name().equals("production")).findAny().orElseThrow();
    assertThat(Checker.check(implementation(design), Goal.CRASHES, 39_600).story()).isEmpty();
  }

  @Test
  void stage1NeedsNeitherLogNorSave() {
    assertPasses(Implementation.of(ElectionOnlyRaft::new), Goal.ELECTION);
    assertPasses(Implementation.of(io.raftlessons.emptypage.lesson1.PlainRaft::new), Goal.ELECTION);
  }

  @ParameterizedTest
  @CsvSource({
    "ELECTION, votes.size() > servers / 2, votes.size() > servers / 2 && votes.size() < servers",
    "REPLICATION, copies > servers / 2, (copies > servers / 2 || copies == servers - 1)"
  })
  void countThatIsWrongOnlyForTwoServersFails(Goal goal, String right, String wrong)
      throws IOException {
    List<Variant.Edit> edits = List.of(new Variant.Edit(right, wrong));
    Variant variant = new Variant(RaftLesson.FIGURE_2, "pair", goal.number(), false, edits);
    Implementation implementation = variant.load(Variant.compile(List.of(variant)));

    Story story = Checker.check(implementation, goal).story().orElseThrow();

    assertThat(play(implementation, goal, story.script())).contains(story.rule().sentence());
  }

  @ParameterizedTest
  @MethodSource("sampleOfWrong")
  void knownBugIsToldInAShortStoryThatThePlayRepeats(Variant variant) {
    Implementation implementation = implementation(variant);
    Goal goal = Goal.values()[variant.failedStage() - 1];
    Goal.named("").stream()
        .limit(goal.number() - 1L)
        .forEach(earlier -> assertPasses(implementation, earlier));
    Verdict verdict = Checker.check(implementation, goal);
    assertThat(verdict.story()).as("a story").isPresent();
    Story story = verdict.story().orElseThrow();
    VariantSample.assertBreaksNamedRule(variant, story);
    assertThat(story.moves()).hasSizeBetween(1, Story.MAX_MOVES);
    assertThat(verdict.points()).isEqualTo(variant.onlyCostsTime() ? goal.points() - 5 : 0);
    if (variant.onlyCostsTime()) {
      Goal.named("").stream()
          .skip(goal.number())
          .forEach(later -> assertThat(Checker.check(implementation, later).passed()).isTrue());
    }
    assertThat(play(implementation, goal, story.script()))
        .contains(story.rule().sentence(), story.seen().replaceFirst(" in \\w+ \\(.*", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "heartbeatAlwaysSucceeds, SUCCESS_NEEDS_MATCH, AppendEntries, never received the leader's entry",
    "savesPlaceholderEntry, SAVES_ONLY_ENTRIES, election timeout, placeholder at position 0",
    "changesSavedLog, NO_EXCEPTION, x1, Change a copy",
    "repliesWithTermBeforeRequest, REPLY_HAS_CURRENT_TERM, AppendEntries, has the old term",
    "slowMistakeAndSecondVote, ONE_VOTE_PER_TERM, RequestVote, votes for",
    "candidateRestartsAsLeader, LEADER_HAS_MAJORITY, restarts, isLeader in term 1",
    "catchesEverything, SAVE_BEFORE_ANSWER, RequestVote, but has saved",
    "timerResetOnRefusal, TIMER_KEEPS_RUNNING, ticks, messages such as RequestVote",
    "deposedLeaderSendsHeartbeats, LEADER_HAS_MAJORITY, heartbeat, sends AppendEntries term="
  })
  void storyEndsWithWhatTheServerDid(String name, Rule rule, String lastMove, String seen)
      throws IOException {
    Variant variant = wrong().filter(each -> each.name().equals(name)).findAny().orElseThrow();
    Goal goal = Goal.values()[variant.failedStage() - 1];
    Story story = Checker.check(implementation(variant), goal).story().orElseThrow();
    assertThat(story.rule()).isEqualTo(rule);
    assertThat(story.moves()).last().asString().contains(lastMove);
    assertThat(story.seen()).contains(seen);
  }

  @Test
  void exceptionAboutAnIndexPointsToTheReply() throws IOException {
    Variant variant =
        wrong().filter(each -> each.name().equals("nextIndexBelowOne")).findAny().orElseThrow();
    Story story = Checker.check(implementation(variant), Goal.ELECTION).story().orElseThrow();
    assertThat(story.cause()).contains("Does the index come from the reply of", "prevLogIndex=0");
  }

  /** Returns a play as the page receives it. */
  private static String play(Implementation implementation, Goal goal, List<String> script) {
    StoryPlay play = new StoryPlay(implementation, goal);
    return new PlayAnswers((lesson, bug) -> Optional.of(play))
        .answer(play.lesson() + " free\n" + String.join("\n", script));
  }
}
