package io.raftlessons.ownraft.lesson1;

import io.raftlessons.course.lab.OwnRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests your MyRaft in a simulated cluster, as {@code ./lab raft} does. Save your files, then press
 * Run or Debug. The message of a failure tells step by step what has happened.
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
