package io.raftlessons.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.bugs.DataRuleFailures;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a solution is not limited to 60 points if it fails only on a message that no correct
 * server sends.
 */
@Tag("slow")
class ImpossibleMessagesTest {
  private static final String REFERENCE = "replication/ReferenceReplication.java";

  @Test
  void leaderThatTrustsAnAnswerBeyondItsLogEndangersNoData() throws IOException {
    assertThat(DataRuleFailures.of("2.4", REFERENCE, "match <= log.lastIndex()", "true"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void followerThatRefusesAConflictWithACommittedEntryEndangersNoData() throws IOException {
    String truncation = "truncateFrom(step, entry.getIndex());";
    String refusal = "if (entry.getIndex() <= commitIndex) { return false; } ";
    assertThat(DataRuleFailures.of("2.2", REFERENCE, truncation, refusal + truncation))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }
}
