package io.raftlessons.ownraft.lesson2;

import io.raftlessons.course.lab.OwnRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests your MyRaft in a simulated cluster, as {@code ./lab raft} does. Save your files, then press
 * Run or Debug. A test fails until its whole stage passes. {@link OwnStepsTest} tests each step.
 *
 * <p>Before the first run, {@code ./lab raft start} copies your Raft from lesson 1.
 */
@Tag(OwnRaft.TAG)
class OwnRaftTest {
  /** Messages are lost and delayed. The servers must elect a leader, and never two in one term. */
  @Test
  void stage1ElectsOneLeaderPerTerm() throws Exception {
    OwnRaft.assertPassesStage(1);
  }

  /** Leaders change. All servers must apply the same commands in the same order. */
  @Test
  void stage2ReplicatesCommands() throws Exception {
    OwnRaft.assertPassesStage(2);
  }

  /** Servers crash, and restart with only what they have saved. */
  @Test
  void stage3LosesNothingInCrashes() throws Exception {
    OwnRaft.assertPassesStage(3);
  }
}
