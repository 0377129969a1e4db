package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.emptypage.PlainRaft;
import io.raftlessons.emptypage.TickDrivenRaft;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the stages 4 to 6 pass every right design, and tell a short story for every bug. With
 * {@code -Demptypage.gradings=N}, a right design gets N times the seeds of one grading.
 */
@Tag("slow")
class LaterVariantsTest {
  static final int GRADINGS = Integer.getInteger("emptypage.gradings", 1);

  private static final List<Variant> variants = new ArrayList<>();
  private static Map<String, byte[]> classes = Map.of();

  @BeforeAll
  static void compileAllAtOnce() throws IOException {
    variants.clear();
    for (int lesson = 3; lesson <= 5; lesson++) {
      variants.addAll(Variant.of(RaftLesson.numbered(lesson)));
    }
    classes = Variant.compile(variants);
  }

  static Stream<Variant> right() {
    return variants.stream().filter(variant -> variant.failedStage() == 0);
  }

  static Stream<Variant> wrong() {
    return variants.stream().filter(variant -> variant.failedStage() > 0);
  }

  private static Implementation load(int lesson, String name) {
    return variants.stream()
        .filter(variant -> variant.lesson().number() == lesson && variant.name().equals(name))
        .findAny()
        .orElseThrow()
        .load(classes);
  }

  static void assertPasses(Implementation implementation, Goal goal, int gradings) {
    for (long seed = 0; seed < (long) gradings * goal.walks(); seed += goal.walks()) {
      Optional<Story> story = Checker.check(implementation, goal, seed).story();
      assertThat(story.map(told -> String.join("\n", told.lines())))
          .as("stage %s from seed %s", goal.number(), seed)
          .isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("right")
  void rightVariantPassesTheStageOfItsLesson(Variant variant) {
    assertPasses(variant.load(classes), variant.lesson().goals().get(0), GRADINGS);
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMBERS", "SNAPSHOTS", "STORE"})
  void rightDesignThatActsOnlyAtTicksPasses(Goal goal) {
    // The store counts its loops, and only this guard resets the count for each call.
    Implementation raft = Implementation.of(TickDrivenRaft::new).guardedBy(LoopLimit::run);
    assertPasses(raft.withStore(load(5, "plain").store().orElseThrow()), goal, GRADINGS);
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMBERS", "SNAPSHOTS", "STORE"})
  void ourSolutionPassesTheEarlierStages(RaftLesson lesson) {
    Implementation ours = load(lesson.number(), "plain");
    lesson.goals().stream().skip(1).forEach(earlier -> assertPasses(ours, earlier, 1));
  }

  /**
   * In this script s3 adds s1 again, and the next leader sends s1 an entry although s1 is none of
   * its voters. s3 then needs the vote of s1, which has the newer log and may not campaign.
   */
  @Test
  void noLeaderIsDueWhileARemovedServerWithANewerLogRefusesItsVote() {
    String script =
        """
        cluster s0 s1 s2 s3 s4 s5
        timeout s3
        deliver s3 > s1 1
        deliver s1 > s3 1
        deliver s3 > s2 1
        deliver s2 > s3 1
        deliver s3 > s2 1
        deliver s2 > s3 1
        deliver s3 > s1 1
        deliver s1 > s3 1
        deliver s3 > s0 2
        remove s3 s1
        deliver s3 > s1 1
        timeout s0
        deliver s0 > s3 2
        timeout s3
        deliver s3 > s2 2
        deliver s2 > s3 1
        deliver s3 > s0 5
        deliver s0 > s3 2
        deliver s3 > s0 5
        deliver s0 > s3 2
        deliver s3 > s2 2
        deliver s2 > s3 1
        deliver s3 > s2 2
        deliver s3 > s1 1
        add s3 s1
        timeout s2
        deliver s2 > s0 1
        deliver s0 > s2 2
        deliver s2 > s1 1
        calm s2""";
    StoryPlay play = new StoryPlay(load(3, "tellsEveryServer"), Goal.MEMBERS);

    String answer =
        new PlayAnswers((lesson, bug) -> Optional.of(play))
            .answer(play.lesson() + " free\n" + script);

    assertThat(answer)
        .doesNotContain(Rule.LEADER_IS_ELECTED.sentence())
        .contains("RequestVote t20");
  }

  /** In one of these walks, a new voter loses the entry that adds it, and so has the newest log. */
  @Test
  void noChangeIsDueWhileAServerThatIsNoVoterBlocksTheElection() {
    assertThat(Checker.check(load(3, "tellsEveryServer"), Goal.MEMBERS, 34_000).story()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("wrong")
  void knownBugIsToldInAShortStoryThatThePlayRepeats(Variant variant) {
    Implementation implementation = variant.load(classes);
    Goal goal = Goal.values()[variant.failedStage() - 1];

    Optional<Story> told = Checker.check(implementation, goal).story();

    assertThat(told).as("a story").isPresent();
    Story story = told.orElseThrow();
    assertThat(story.rule().onlyCostsTime()).isEqualTo(variant.onlyCostsTime());
    assertThat(story.moves()).hasSizeBetween(1, Story.MAX_MOVES);
    StoryPlay play = new StoryPlay(implementation, goal);
    String answer =
        new PlayAnswers((lesson, bug) -> Optional.of(play))
            .answer(play.lesson() + " free\n" + String.join("\n", story.script()));
    String seen = story.seen().replaceFirst(" in \\w+ \\(.*", "").replace("\"", "\\\"");
    assertThat(answer).contains(story.rule().sentence(), seen);
  }

  @ParameterizedTest
  @CsvSource({
    "3, changeBeforeOwnCommit, APPLIED_IS_SAFE, lacks it and can be elected by",
    "3, removedServerNeverCampaigns, LEADER_IS_ELECTED, but it never campaigns.",
    "3, heartbeatClearsVote, ONE_VOTE_PER_TERM, s2 votes for s0 and for s1",
    "4, votersMissingInSnapshot, EXACT_SNAPSHOT, but the voters at index",
    "3, ownCommitFlagSurvivesTerm, CHANGE_WAITS, has confirmed an entry of its term",
    "3, asksServersUpToSize, CANDIDATE_ASKS_ITS_VOTERS, but never asks",
    "3, ignoredChangeAltersVoters, VOTERS_ARE_IN_THE_LOG, as if it were removed",
    "5, readsAtDeposedLeader, LINEARIZABLE, the answer must be \"v1\"."
  })
  void storyEndsWithTheBrokenRule(int lesson, String name, Rule rule, String seen) {
    Goal goal = RaftLesson.numbered(lesson).goals().get(0);

    Story story = Checker.check(load(lesson, name), goal).story().orElseThrow();

    assertThat(story.rule()).isEqualTo(rule);
    assertThat(story.seen()).contains(seen);
  }

  @ParameterizedTest
  @CsvSource({
    "3, ignoredChangeAltersVoters, has added no configuration to its log.",
    "3, matchIndexResetOnlyForVoters, confirmed index",
    "5, readIdIsClient, before the request (move"
  })
  void lastLinePointsToTheCause(int lesson, String name, String cause) {
    Goal goal = RaftLesson.numbered(lesson).goals().get(0);

    Story story = Checker.check(load(lesson, name), goal).story().orElseThrow();

    assertThat(story.lines()).last().asString().contains(cause, "(move ");
  }

  @ParameterizedTest
  @CsvSource({
    "3, changeBeforeOwnCommit, CHANGE_WAITS",
    "4, installClearsVote, VOTE_IS_KEPT",
    "5, readsBeforeNoop, READ_IS_CURRENT"
  })
  void strictPlayOfAStoryStopsAtThePrecaution(int lesson, String name, Rule precaution) {
    Goal goal = RaftLesson.numbered(lesson).goals().get(0);
    Story story = Checker.check(load(lesson, name), goal).story().orElseThrow();

    assertThat(playStrictly(load(lesson, name), goal, story.script()))
        .contains(precaution.sentence());
  }

  @Test
  void candidateThatLeavesOutAVoterBreaksAPrecaution() {
    Implementation implementation = load(3, "asksServersUpToSize");
    List<String> script =
        new ArrayList<>(Checker.check(implementation, Goal.MEMBERS).story().orElseThrow().script());
    script.set(script.size() - 1, "timeout s0\ntimeout s0");

    assertThat(playStrictly(implementation, Goal.MEMBERS, script))
        .contains(Rule.CAMPAIGN_IS_COMPLETE.sentence());
  }

  private static String playStrictly(
      Implementation implementation, Goal goal, List<String> script) {
    List<String> strict = new ArrayList<>(script);
    strict.add(1, "strict");
    StoryPlay play = new StoryPlay(implementation, goal);
    return new PlayAnswers((lesson, bug) -> Optional.of(play))
        .answer(play.lesson() + " free\n" + String.join("\n", strict));
  }

  @Test
  void legendExplainsOnlyTheNotationsOfItsStory() {
    Story story =
        Checker.check(load(5, "commandLosesEmptyValue"), Goal.STORE).story().orElseThrow();

    assertThat(story.lines().get(2))
        .contains("#1\" is a client and the number of its request.")
        .doesNotContain("snapshot", "configuration");
  }

  @Test
  void secondDeliveryNamesTheMoveOfTheFirst() {
    Implementation implementation = load(4, "overtakenSnapshotRollsBack");

    List<String> moves =
        Checker.check(implementation, Goal.SNAPSHOTS).story().orElseThrow().moves();

    String second = moves.stream().filter(move -> move.contains(" again)")).findAny().orElseThrow();
    String[] parts = second.split(" \\(the message of move | again\\)", -1);
    assertThat(moves.get(Integer.parseInt(parts[1]) - 1)).startsWith(parts[0]).isNotEqualTo(second);
  }

  @Test
  void solutionOfTheLessonBeforeGetsAVerdictWithoutMoves() {
    assertLacks(Implementation.of(PlainRaft::new), Goal.MEMBERS, "MemberServer");
    assertLacks(load(3, "plain"), Goal.SNAPSHOTS, "SnapshotServer");
    assertLacks(load(4, "plain"), Goal.STORE, "MyStore");
  }

  @Test
  void storeThatCallsReadNeedsAReadServer() {
    Implementation mixed = load(4, "plain").withStore(load(5, "plain").store().orElseThrow());

    Story story = Checker.check(mixed, Goal.STORE).story().orElseThrow();

    assertThat(story.seen()).contains("calls read, but your Raft does not implement ReadServer");
  }

  private static void assertLacks(Implementation implementation, Goal goal, String type) {
    Story story = Checker.check(implementation, goal).story().orElseThrow();
    assertThat(story.rule()).isEqualTo(Rule.HAS_INTERFACE);
    assertThat(story.moves()).isEmpty();
    assertThat(story.seen()).contains(type);
  }
}
