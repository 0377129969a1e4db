package io.raftlessons.ownraft.lesson4;

import io.raftlessons.course.lab.OwnRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests your MyRaft in a simulated cluster, as {@code ./lab raft} does. Save your files, then press
 * Run or Debug. A test fails until its whole stage passes. {@link OwnStepsTest} tests each step.
 *
 * <p>Before the first run, {@code ./lab raft start} copies your Raft from lesson 3.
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

  /** Servers join and leave while commands arrive. */
  @Test
  void stage4ChangesTheVotersSafely() throws Exception {
    OwnRaft.assertPassesStage(4);
  }

  /** Logs must stay short, and a follower that is far behind needs a snapshot. */
  @Test
  void stage5ShortensTheLogWithSnapshots() throws Exception {
    OwnRaft.assertPassesStage(5);
  }
}
