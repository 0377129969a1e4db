package io.raftlessons.emptypage.members.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.RaftVariantsContract;
import io.raftlessons.emptypage.lab.StoryPlay;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests our solution and the checker of stage 4 with the variants of {@code members.txt}. */
@Tag("slow")
@Tag("variants")
class MembersVariantsTest extends RaftVariantsContract {
  MembersVariantsTest() throws IOException {
    super(RaftLesson.MEMBERS);
  }

  @ParameterizedTest
  @CsvSource({
    "changeBeforeOwnCommit, APPLIED_IS_SAFE, lacks it and can be elected by",
    "removedServerNeverCampaigns, LEADER_IS_ELECTED, but it never campaigns.",
    "heartbeatClearsVote, ONE_VOTE_PER_TERM, s2 votes for s0 and for s1",
    "ownCommitFlagSurvivesTerm, CHANGE_WAITS, has confirmed an entry of its term",
    "asksServersUpToSize, CANDIDATE_ASKS_ITS_VOTERS, but never asks",
    "ignoredChangeAltersVoters, VOTERS_ARE_IN_THE_LOG, as if it were removed"
  })
  void storyEndsWithTheBrokenRule(String name, Rule rule, String seen) {
    Story story = story(name);

    assertThat(story.rule()).isEqualTo(rule);
    assertThat(story.seen()).contains(seen);
  }

  @ParameterizedTest
  @CsvSource({
    "ignoredChangeAltersVoters, has added no configuration to its log.",
    "matchIndexResetOnlyForVoters, confirmed index"
  })
  void lastLinePointsToTheCause(String name, String cause) {
    Story story = story(name);

    assertThat(story.lines()).last().asString().contains(cause, "(move ");
  }

  @ParameterizedTest
  @CsvSource("changeBeforeOwnCommit, CHANGE_WAITS")
  void strictPlayOfAStoryStopsAtThePrecaution(String name, Rule precaution) {
    Story story = story(name);

    assertThat(playStrictly(load(name), story.script())).contains(precaution.sentence());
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
    StoryPlay play = new StoryPlay(load("tellsEveryServer"), goal);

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
    assertThat(Checker.check(load("tellsEveryServer"), goal, 34_000).story()).isEmpty();
  }

  @Test
  void candidateThatLeavesOutAVoterBreaksAPrecaution() {
    Implementation implementation = load("asksServersUpToSize");
    List<String> script =
        new ArrayList<>(Checker.check(implementation, goal).story().orElseThrow().script());
    script.set(script.size() - 1, "timeout s0\ntimeout s0");

    assertThat(playStrictly(implementation, script)).contains(Rule.CAMPAIGN_IS_COMPLETE.sentence());
  }

  @Test
  void solutionOfTheLessonBeforeGetsAVerdictWithoutMoves() {
    assertLacks(Implementation.of(PlainRaft::new), "MemberServer");
  }
}
