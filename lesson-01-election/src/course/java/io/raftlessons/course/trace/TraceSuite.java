package io.raftlessons.course.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.Plan;
import io.raftlessons.sim.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the recordings of a lesson's scenarios and of its simulation. Recording must not change a
 * run, and every recording must be consistent.
 */
public abstract class TraceSuite extends RecordingSuite {
  private static final long SEEDS = 2;

  @Test
  @Tag("slow")
  @Tag("release")
  void recordingDoesNotChangeTheRun() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Scenario.Run bare = traces().simulation().prepare(seed);
      bare.world().hashDeeply();
      bare.play();
      Scenario.Run recorded = traces().simulation().prepare(seed);
      recorded.world().hashDeeply();
      RunRecorder.of(recorded.world());
      recorded.play();
      assertThat(recorded.world().events()).isEqualTo(bare.world().events());
      assertThat(recorded.world().hash()).isEqualTo(bare.world().hash());
    }
  }

  @Test
  void recordingOfASeedIsConsistent() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimTraces.Recorded run = SimTraces.record(traces().simulation(), seed, Plan.NOTHING);
      assertThat(run.broken()).isNull();
      assertConsistent(run.recording());
    }
  }
}
