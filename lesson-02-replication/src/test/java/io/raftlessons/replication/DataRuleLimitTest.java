package io.raftlessons.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.bugs.DataRuleFailures;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that only a dangerous way to replicate limits the score to 60 points. */
@Tag("slow")
@Tag("release")
class DataRuleLimitTest {
  @Test
  void leaderThatWaitsForItsOwnDiskFailsHarmlessly() throws IOException {
    assertThat(failures("2.5", "n > highest", "n > highest && n <= log.persistedIndex()"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void leaderThatIgnoresARepeatedAcknowledgementFailsHarmlessly() throws IOException {
    assertThat(failures("2.4", "if (match <=", "if (match > follower.matchIndex() && match <="))
        .singleElement()
        .matches(HarmlessFailure::isIn);
  }

  @Test
  void leaderThatCountsWhatItHasSentEndangersData() throws IOException {
    assertThat(
            failures(
                "2.4", "reply.getPrevLogIndex() + reply.getCount()", "follower.nextIndex() - 1"))
        .filteredOn(why -> why.contains("#answerCountsOnlyForTheEntriesOfItsRequest"))
        .singleElement()
        .matches(why -> !HarmlessFailure.isIn(why));
  }

  private static List<String> failures(String exercise, String find, String replace)
      throws IOException {
    return DataRuleFailures.of(exercise, "replication/ReferenceReplication.java", find, replace);
  }
}
