package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.sim.Scenario;
import io.raftlessons.sim.SeededRuns;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Simulates late survivors of a recovery, and copies of directories. */
class DoubtSimulationTest {
  private static final List<String> SITUATIONS =
      List.of(
          "late survivor",
          "lost survivor",
          "old copies",
          "old copy during faults",
          "moved servers");

  private static final class Doubts implements Scenario {
    @Override
    public String name() {
      return "doubt";
    }

    @Override
    public Run prepare(long seed) {
      return new DoubtRun(seed);
    }
  }

  @Test
  @Tag(SeededRuns.TAG)
  void noWriteIsLostWhileListedVoterHasIt(TestInfo test) {
    SeededRuns.simulate(test, new Doubts(), 60)
        .ifPresent(reach -> assertThat(SITUATIONS).allMatch(name -> reach.of(name) >= 2));
  }
}
