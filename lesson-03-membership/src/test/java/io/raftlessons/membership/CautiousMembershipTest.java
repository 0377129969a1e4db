package io.raftlessons.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.bugs.DataRuleFailures;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a solution which is only too cautious fails tests, but is not limited to 60 points.
 */
@Tag("slow")
@Tag("simulation")
class CautiousMembershipTest {
  @Test
  void leaderThatRefusesFollowerReadsEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "3.8",
                "membership/ReferenceReadLevels.java",
                "step.role() != Role.LEADER ||",
                "true ||"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void leaderThatIgnoresFollowerReadsEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "3.8",
                "membership/ReferenceReadLevels.java",
                "!isWaiting(question)",
                "isWaiting(question)"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void leaderThatNeverStartsAChangeEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "3.1",
                "membership/ReferenceMembership.java",
                "return !changes.isOpen()",
                "return false && !changes.isOpen()"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void onlyVoterThatIgnoresTheLeaseOptionEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "3.7",
                "membership/ReferenceReadLevels.java",
                "return options.leaseReads()",
                "return true"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void serverThatSendsNoNoticeAfterATruncationEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "3.2",
                "membership/ReferenceMembership.java",
                "if (history.truncate(from))",
                "if (history.truncate(from) && false)"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }
}
