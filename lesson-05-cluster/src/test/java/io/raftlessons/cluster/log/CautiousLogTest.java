package io.raftlessons.cluster.log;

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
class CautiousLogTest {
  @Test
  void chainThatKeepsASegmentTooLongEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "5.1",
                "cluster/log/ReferenceChainRules.java",
                "chain.endOf(segment) > lsn",
                "chain.endOf(segment) >= lsn"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void copyThatDeletesNoRecordEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "5.5",
                "cluster/log/ReferenceLogServer.java",
                "Math.max(copy.first(), Math.min(lsn, copy.tail()))",
                "copy.first()"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void readThatWaitsForTheNextHeartbeatEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "5.4",
                "cluster/log/ReferenceSequencer.java",
                "copies.values().forEach(CopyProgress::sendSoon);",
                ""))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }
}
