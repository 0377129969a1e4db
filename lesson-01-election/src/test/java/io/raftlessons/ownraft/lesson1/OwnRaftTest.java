package io.raftlessons.ownraft.lesson1;

import io.raftlessons.course.lab.OwnRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests your MyRaft in a simulated cluster, as {@code ./lab raft} does. Save your files, then press
 * Run or Debug. A test fails until its whole stage passes. {@link OwnStepsTest} tests each step.
 *
 * <p>The first run builds the checker with Maven, which takes a minute or two.
 */
@Tag(OwnRaft.TAG)
class OwnRaftTest {
  /** Messages are lost and delayed. The servers must elect a leader, and never two in one term. */
  @Test
  void stage1ElectsOneLeaderPerTerm() throws Exception {
    OwnRaft.assertPassesStage(1);
  }
}
