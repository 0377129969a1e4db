package io.raftlessons.snapshots;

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
class CautiousSnapshotsTest {
  @Test
  void serverThatKeepsOneEntryTooManyEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "4.1",
                "snapshots/ReferenceSnapshots.java",
                "meta.getIndex() - trailing,",
                "meta.getIndex() - trailing - 1,"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void followerThatWritesNoChunkEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "4.3",
                "snapshots/ReferenceSnapshots.java",
                "if (incoming.takes(",
                "if (false && incoming.takes("))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void leaderThatTakesTheLastOffsetForInstalledEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "4.2",
                "snapshots/ReferenceSnapshots.java",
                "if (reply.getInstalled())",
                "if (reply.getOffset() == sending.meta().getSize())"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void followerThatCountsARepeatedReportOfItsStoreEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "4.3",
                "snapshots/ReferenceSnapshots.java",
                "!incoming.isStoring(chunk)",
                "!incoming.isSame(chunk.meta())"))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }

  @Test
  void followerThatForgetsTheRestoredSnapshotEndangersNoData() throws IOException {
    assertThat(
            DataRuleFailures.of(
                "4.5",
                "snapshots/ReferenceSnapshots.java",
                "keepNewest(meta);\n    membership.restored(",
                "membership.restored("))
        .isNotEmpty()
        .allMatch(HarmlessFailure::isIn);
  }
}
