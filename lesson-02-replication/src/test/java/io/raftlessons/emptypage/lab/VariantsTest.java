package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.bugs.MutantCompiler;
import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.emptypage.ElectionOnlyRaft;
import io.raftlessons.emptypage.InboxRaft;
import io.raftlessons.emptypage.RaftServer.Factory;
import io.raftlessons.emptypage.WholeLogRaft;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Verdict;
import java.io.IOException;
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

  private static Factory factory(Variant variant) {
    return new RaftClass("io.raftlessons.emptypage." + variant.name(), classes).factory();
  }

  private static void assertPasses(Factory factory, Goal goal) {
    Verdict verdict = Checker.check(factory, goal);
    assertThat(verdict.story().map(story -> String.join("\n", story.lines())))
        .as(goal.title())
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource("right")
  void rightVariantPassesAllStages(Variant variant) {
    Factory factory = factory(variant);
    Stream.of(Goal.values()).forEach(goal -> assertPasses(factory, goal));
  }

  @ParameterizedTest
  @EnumSource(Goal.class)
  void independentDesignsPass(Goal goal) {
    assertPasses(InboxRaft::new, goal);
    assertPasses(WholeLogRaft::new, goal);
  }

  @Test
  void stage1NeedsNeitherLogNorSave() {
    assertPasses(ElectionOnlyRaft::new, Goal.ELECTION);
  }

  @ParameterizedTest
  @MethodSource("wrong")
  void knownBugIsToldInAShortStoryThatThePlayRepeats(Variant variant) {
    Factory factory = factory(variant);
    Goal goal = Goal.values()[variant.failedStage() - 1];
    Stream.of(Goal.values())
        .limit(goal.number() - 1L)
        .forEach(earlier -> assertPasses(factory, earlier));
    Verdict verdict = Checker.check(factory, goal);
    assertThat(verdict.story()).as("a story").isPresent();
    Story story = verdict.story().orElseThrow();
    assertThat(story.moves()).hasSizeBetween(1, Story.MAX_MOVES);
    assertThat(verdict.points()).isEqualTo(variant.onlyCostsTime() ? goal.points() - 5 : 0);
    if (variant.onlyCostsTime()) {
      Stream.of(Goal.values()).skip(goal.number()).forEach(later -> assertPasses(factory, later));
    }
    assertThat(play(factory, goal, story.script()))
        .contains(story.rule().sentence(), story.seen().replaceFirst(" in \\w+ \\(.*", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "heartbeatAlwaysSucceeds, SUCCESS_NEEDS_MATCH, AppendEntries, never received the leader's entry",
    "catchesEverything, SAVE_BEFORE_ANSWER, RequestVote, but has saved",
    "timerResetOnRefusal, ELECTION_TIMEOUT, ticks, messages such as RequestVote",
    "deposedLeaderSendsHeartbeats, LEADER_HAS_MAJORITY, heartbeat, sends AppendEntries term="
  })
  void storyEndsWithWhatTheServerDid(String name, Rule rule, String lastMove, String seen)
      throws IOException {
    Variant variant = wrong().filter(each -> each.name().equals(name)).findAny().orElseThrow();
    Goal goal = Goal.values()[variant.failedStage() - 1];
    Story story = Checker.check(factory(variant), goal).story().orElseThrow();
    assertThat(story.rule()).isEqualTo(rule);
    assertThat(story.moves()).last().asString().contains(lastMove);
    assertThat(story.seen()).contains(seen);
  }

  /** Returns a play as the page receives it. */
  private static String play(Factory factory, Goal goal, List<String> script) {
    StoryPlay play = new StoryPlay(factory, goal);
    return new PlayAnswers((lesson, bug) -> Optional.of(play))
        .answer(play.lesson() + " free\n" + String.join("\n", script));
  }
}
