package io.raftlessons.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.bugs.DataRuleFailures;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that only a dangerous way to count votes limits the score to 60 points. */
@Tag("slow")
@Tag("release")
class DataRuleLimitTest {
  private static final String HALF =
      "electorate.members().stream().filter(electorate::votes).count() / 2";

  @Test
  void quorumWithoutACheckOfTheOwnVoteFailsNoTest() throws IOException {
    assertThat(failuresIfWonBy("electorate.isQuorum(votes::contains)")).isEmpty();
  }

  @Test
  void countThatOnlyAVoteOfANonmemberMisleadsFailsHarmlessly() throws IOException {
    String counted = "votes.size() - (electorate.votes(step.self()) ? 0 : 1)";
    assertThat(failuresIfWonBy(counted + " > " + HALF))
        .singleElement()
        .matches(HarmlessFailure::isIn);
  }

  @Test
  void candidateThatCountsItselfWithoutAVoteEndangersData() throws IOException {
    assertThat(failuresIfWonBy("votes.size() > " + HALF))
        .anyMatch(why -> !HarmlessFailure.isIn(why));
  }

  @Test
  void candidateThatNeverWinsWithoutAVoteFailsNoTest() throws IOException {
    assertThat(
            failuresIfWonBy(
                "electorate.votes(step.self()) && electorate.isQuorum(votes::contains)"))
        .isEmpty();
  }

  @Test
  void victoryWithoutAMajorityEndangersData() throws IOException {
    assertThat(failuresIfWonBy("votes.size() > 1")).anyMatch(why -> !HarmlessFailure.isIn(why));
  }

  private static List<String> failuresIfWonBy(String condition) throws IOException {
    return DataRuleFailures.of(
        "1.4",
        "election/ReferenceElection.java",
        "votes.contains(step.self()) && electorate.isQuorum(votes::contains)",
        condition);
  }
}
